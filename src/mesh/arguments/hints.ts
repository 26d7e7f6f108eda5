// Warns about arguments that are accepted, but do not do what the caller probably expects.

import { ignoredOptions, type WarningCode } from '../../base/index.ts';
import type { Scope } from '../runtime/scope.ts';

/** Each hint is given once, and their number is limited, because topics can come from users. */
const HINTS_MAX = 32;
/** The wildcards of Redis, NATS and MQTT. */
const PATTERN = /\*|\.>$|\/#$|(^|\/)\+(\/|$)/;

const OPTIONS = {
	ready: ['members', 'signal'],
	drain: ['minMs', 'timeoutMs'],
	publish: ['to', 'timeoutMs'],
	send: ['timeoutMs'],
	request: ['timeoutMs', 'signal'],
	requestByKey: ['timeoutMs', 'signal'],
	query: ['timeoutMs', 'signal', 'to'],
	subscribe: ['signal'],
	handle: ['signal'],
	on: ['signal'],
	journal: ['path', 'maxBytes', 'onStopped'],
} as const;

export type RegisteringMethod = 'subscribe' | 'handle' | 'on' | 'own' | 'schedule';

export class Hints {
	readonly #scope: Scope;
	readonly #given = new Set<string>();

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	options(caller: keyof typeof OPTIONS, options: unknown): void {
		const misplaced = misplacedOption(OPTIONS[caller], options);
		if (misplaced !== undefined) {
			this.#warn('MESH_OPTION_UNKNOWN', `${caller}: ${misplaced}`);
			return;
		}
		for (const message of ignoredOptions(caller, options, OPTIONS[caller])) {
			const isTimeout = caller === 'ready' && /timeout/i.test(message);
			this.#warn('MESH_OPTION_UNKNOWN', isTimeout ? `${message}; pass signal: AbortSignal.timeout(ms)` : message);
		}
	}

	registration(caller: RegisteringMethod, options: object): void {
		if (caller !== 'own' && caller !== 'schedule') this.options(caller, options);
		// `own` and `schedule` reject unknown options themselves. They would not notice a signal in place of the options,
		// because it has no properties of its own.
		else if (options instanceof AbortSignal)
			this.#warn('MESH_OPTION_UNKNOWN', `${caller}: ${misplacedOption(['signal'], options)}`);
	}

	topic(caller: 'subscribe' | 'handle', topic: string): void {
		if (topic === '*' || !PATTERN.test(topic)) return;
		const problem = `${JSON.stringify(topic)} matches only a topic with exactly this name`;
		this.#warn(
			'MESH_TOPIC_PATTERN',
			`${caller}: ${problem}; use '*' and check message.topic, or put the variable part in the data`,
		);
	}

	/** `subject` is a registry, and `type` the class of the value or of a part of it. */
	emptied(subject: string, type: string): void {
		const problem = `${subject} stores an object of type ${type} as {}, because JSON keeps only public fields`;
		this.#warn('MESH_REGISTRY_VALUE', `${problem}; pass a plain object, or give the class a toJSON method`);
	}

	#warn(code: WarningCode, message: string): void {
		if (this.#given.has(message) || this.#given.size >= HINTS_MAX) return;
		this.#given.add(message);
		this.#scope.warn(code, message);
	}
}

/** Describes the value of an option that was passed instead of the options. */
function misplacedOption(known: readonly string[], options: unknown): string | undefined {
	if (typeof options !== 'object' || options === null) return undefined;
	if (options instanceof AbortSignal)
		return `a signal in place of the options is ignored; pass { ${known.includes('signal') ? 'signal' : known.join(', ')} }`;
	const isAudience = known.includes('to') && (Symbol.iterator in options || 'ring' in options);
	return isAudience ? 'a list or group in place of the options is ignored; pass { to }' : undefined;
}
