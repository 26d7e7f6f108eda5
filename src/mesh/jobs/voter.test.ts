// When a member votes, and for how long its vote is bound to one process.

import { describe, expect, it } from 'vitest';
import { type JobMessage, type Tags, VOTE_MS, VOTE_REQUEST } from './protocol.ts';
import { Voter } from './voter.ts';

const WORKERS = { role: 'worker' };
const HOLDER = { name: 'b', processId: 1 };
const RIVAL = { name: 'c', processId: 2 };
/** A voter that has started at the time 0 votes from this time. */
const NOW = VOTE_MS;

function request(round: number, ids: readonly string[], group: Tags = {}): JobMessage {
	return { type: VOTE_REQUEST, group, round, ids };
}

describe('a member', () => {
	it('does not vote while the votes of its previous process can count', () => {
		const voter = new Voter(1_000, () => WORKERS);
		expect(voter.vote(1_000 + VOTE_MS - 1, HOLDER, request(1, ['x'], WORKERS))).toEqual([]);
		expect(voter.vote(1_000 + VOTE_MS, HOLDER, request(2, ['x'], WORKERS))).toEqual(['x']);
	});

	it('votes only in a group of which it has all tags', () => {
		const voter = new Voter(0, () => WORKERS);
		expect(voter.vote(NOW, HOLDER, request(1, ['x'], { ...WORKERS, zone: 'east' }))).toEqual([]);
		expect(voter.vote(NOW, HOLDER, request(2, ['x'], WORKERS))).toEqual(['x']);
	});

	it('waits for the lifetime of a vote after it has entered a group, and not after a change of other tags', () => {
		const tags = { ...WORKERS, zone: 'east' };
		const voter = new Voter(0, () => tags);
		voter.noteTags(10_000, { role: 'web' }, WORKERS);
		voter.noteTags(11_000, WORKERS, tags);
		expect(voter.votesFrom(WORKERS)).toBe(10_000 + VOTE_MS);
		expect(voter.votesFrom({})).toBe(VOTE_MS);
	});
});

describe('a vote', () => {
	/** Has voted for the job `x` of `HOLDER`, in its round 5. */
	function boundVoter(): Voter {
		const voter = new Voter(0, () => WORKERS);
		voter.vote(NOW, HOLDER, request(5, ['x']));
		return voter;
	}

	it.each([
		['another member with the same process id', { ...HOLDER, name: 'c' }, request(6, [])],
		['the next process of its holder', { ...HOLDER, processId: 2 }, request(6, [])],
		['its holder in another group', HOLDER, request(6, [], WORKERS)],
		['its holder that is not newer', HOLDER, request(5, [])],
	])('is not returned by a request of %s', (_, sender, message) => {
		const voter = boundVoter();
		voter.vote(NOW, sender, message);
		expect(voter.vote(NOW, RIVAL, request(1, ['x']))).toEqual([]);
	});

	it('is renewed by a request that adds a job, which gets a vote too', () => {
		const voter = boundVoter();
		expect(voter.vote(NOW + 1_000, HOLDER, request(6, ['x', 'y']))).toEqual(['x', 'y']);
		expect(voter.vote(NOW + VOTE_MS, RIVAL, request(1, ['x', 'y']))).toEqual([]);
	});

	it('is returned by a request that replaces its job with another', () => {
		const voter = boundVoter();
		voter.vote(NOW, HOLDER, request(6, ['x', 'y']));
		expect(voter.vote(NOW, HOLDER, request(7, ['y', 'z']))).toEqual(['y', 'z']);
		expect(voter.vote(NOW, RIVAL, request(1, ['x', 'z']))).toEqual(['x']);
	});

	it('counts as given until it expires', () => {
		const voter = boundVoter();
		expect(voter.given(NOW + VOTE_MS - 1)).toMatchObject([{ name: 'b', ids: ['x'] }]);
		expect(voter.given(NOW + VOTE_MS)).toEqual([]);
	});
});
