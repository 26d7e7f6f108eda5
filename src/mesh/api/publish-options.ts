// The options of `publish`. They are apart from those of the other message methods, which `Group` imports.

import type { Group } from './group.ts';
import type { To } from './message.ts';
import type { SendOptions } from './typed-topics.ts';

export type PublishOptions = SendOptions & {
	/** The members that get the message: one name, a list of members or names, or a group. Default: all. */
	readonly to?: Iterable<To> | Group | undefined;
};
