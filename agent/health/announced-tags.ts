// Combines the user's tags and weight with the state of the health check into the tags that the agent announces.

import { internalsOf, type Member, type Mesh, MeshError, splitWeight } from '../../src/mesh/index.ts';
import { type CheckFailure, HEALTH_CHECK_TAG, userTags } from '../../src/status/index.ts';
import { RESERVED_TAGS, WEIGHT_TAG } from '../../src/swim/index.ts';
import { encodeTags } from '../../src/wire/index.ts';

type Tags = Member['tags'];

/** `none`: no check is configured. */
export type CheckState = 'none' | 'passing' | CheckFailure;

export function failureOf(state: CheckState): CheckFailure | undefined {
	return state === 'none' || state === 'passing' ? undefined : state;
}

export class AnnouncedTags {
	readonly #mesh: Mesh;
	#tags: Tags;
	/** The weight while the check passes. */
	#weight: number;
	#state: CheckState = 'none';

	constructor(mesh: Mesh, weight: number) {
		this.#mesh = mesh;
		this.#tags = userTags(mesh.self);
		this.#weight = weight;
	}

	get state(): CheckState {
		return this.#state;
	}

	/** Like `mesh.setTags`, but a weight takes effect only while the check passes, and a leaving node fails. */
	async set(given: Tags): Promise<void> {
		if (internalsOf(this.#mesh).scope.leaving.aborted) throw new MeshError('MESH_STOPPED', 'the node is leaving');
		const { weight = this.#weight, others } = splitWeight(given, this.#fixedTags());
		// Callers start from the announced tags, which may include the failure.
		const { [HEALTH_CHECK_TAG]: value, ...rest } = others;
		const isOwn = value === this.#mesh.self.tags[HEALTH_CHECK_TAG] && value !== this.#tags[HEALTH_CHECK_TAG];
		await this.#announce(isOwn ? rest : others, weight, this.#state);
	}

	/** @throws {MeshError} */
	setState(state: CheckState): Promise<void> {
		return this.#announce(this.#tags, this.#weight, state);
	}

	async #announce(tags: Tags, weight: number, state: CheckState): Promise<void> {
		const passing = { ...tags, [WEIGHT_TAG]: String(weight) };
		// Weight 1 needs no tag, but a check needs room for weight 0.
		const problem = this.#sizeProblem(state === 'none' && weight === 1 ? tags : passing);
		if (problem !== undefined) throw new MeshError('MESH_TAGS_TOO_LARGE', problem);
		this.#tags = tags;
		this.#weight = weight;
		this.#state = state;
		const failure = failureOf(state);
		await this.#mesh.setTags(failure === undefined ? passing : this.#failing(failure));
	}

	/** The user's tags take precedence over the failure, both for its name and for its room. */
	#failing(failure: CheckFailure): Tags {
		const plain = { ...this.#tags, [WEIGHT_TAG]: '0' };
		const explained = { [HEALTH_CHECK_TAG]: failure, ...plain };
		return this.#sizeProblem(explained) === undefined ? explained : plain;
	}

	#sizeProblem(tags: Tags): string | undefined {
		try {
			encodeTags({ ...this.#fixedTags(), ...tags });
			return undefined;
		} catch (error) {
			return (error as RangeError).message;
		}
	}

	#fixedTags(): Tags {
		const entries = Object.entries(this.#mesh.self.tags);
		return Object.fromEntries(entries.filter(([name]) => name !== WEIGHT_TAG && RESERVED_TAGS.includes(name)));
	}
}
