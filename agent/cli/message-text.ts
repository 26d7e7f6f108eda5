// The data of a message as a line of text.

import type { MessageData } from '../../src/serve/actions/index.ts';
import { printable } from './terminal.ts';

/** Strips the trailing newline, which command output usually has. */
export function dataText(data: MessageData): string {
	if ('base64' in data) return `base64:${data.base64}`;
	return printable(data.text.replace(/\r?\n$/, ''));
}
