// Makes stack traces name the lines of the sources that Node.js loads. vitest maps only the files that it compiles.

import { findSourceMap } from 'node:module';

const POSITION = /(file:\/\/\S+\.ts):(\d+):(\d+)/g;

function inSource(position: string, url: string, line: string, column: string): string {
	const origin = findSourceMap(url)?.findOrigin(Number(line), Number(column));
	return origin && 'lineNumber' in origin ? `${url}:${origin.lineNumber}:${origin.columnNumber}` : position;
}

const format = Error.prepareStackTrace!;

const formatWithSources: typeof format = (error, sites) => {
	const stack: string = format(error, sites);
	// The message can quote a stack trace whose positions are already mapped.
	const lines = stack.split('\n');
	const frames = lines.splice(lines.length - sites.length);
	return [...lines, ...frames.map((frame) => frame.replace(POSITION, inSource))].join('\n');
};

// vitest runs this file before each test file, also in a process that they share.
if (format.name !== formatWithSources.name) Error.prepareStackTrace = formatWithSources;
