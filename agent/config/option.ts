// The description of one option of the agent.

import type { Kind } from './kinds.ts';
import type { OptionName, OptionValue } from './types.ts';

export interface Option<V> {
	readonly env: string;
	/**
	 * Fallback variables, such as POD_IP from the Kubernetes downward API. They apply only if the option is unset and the
	 * gossip port has a wildcard bind address.
	 */
	readonly fallback?: readonly string[];
	/** Absent for secrets, because every user of the host can read a command line. */
	readonly flag?: string;
	readonly kind: Kind<Exclude<V, undefined>>;
	readonly default: V;
	/** Describes a default that is not a fixed value. */
	readonly defaultText?: string;
	/** Never printed. */
	readonly secret?: true;
	readonly about: string;
}

export type Options<Names extends OptionName> = { readonly [N in Names]: Option<OptionValue<N>> };
