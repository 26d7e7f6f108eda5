// Injects partitions and packet loss with nftables rules on the bridge.

import { type Host, type Network, run } from './namespaces.ts';

export type Protocol = 'tcp' | 'udp';

/** Address resolution always passes; otherwise a one-way block would become two-way when a neighbour entry expires. */
const RULES = `
table bridge board {
	counter dropped { }
	set cut {
		type ifname . ifname . inet_proto
	}
	chain loss {
	}
	chain forward {
		type filter hook forward priority 0; policy accept;
		iifname . oifname . meta l4proto @cut counter name dropped drop
		meta l4proto { tcp, udp } jump loss
	}
}
`;
const BOTH: readonly Protocol[] = ['udp', 'tcp'];

export class Switchboard {
	/** The time of day at which the last block took effect. */
	lastCutAt = 0;
	readonly #hub: string;

	private constructor(hub: string) {
		this.#hub = hub;
	}

	static async install({ hub }: Pick<Network, 'hub'>): Promise<Switchboard> {
		const board = new Switchboard(hub);
		await board.#apply(RULES);
		return board;
	}

	/** Blocks traffic from `from` to `to`, in that direction only. */
	async cut(from: readonly Host[], to: readonly Host[], protocols: readonly Protocol[] = BOTH): Promise<void> {
		const elements: string[] = [];
		for (const source of from) {
			for (const target of to) {
				if (source === target) continue;
				for (const protocol of protocols) elements.push(`"${source.port}" . "${target.port}" . ${protocol}`);
			}
		}
		await this.#apply(`add element bridge board cut { ${elements.join(', ')} }\n`);
		this.lastCutAt = Date.now();
	}

	/** Blocks traffic between the two sides in both directions. */
	async part(left: readonly Host[], right: readonly Host[], protocols: readonly Protocol[] = BOTH): Promise<void> {
		await this.cut(left, right, protocols);
		await this.cut(right, left, protocols);
	}

	/** Restores one path that `part` has blocked. */
	async restore(a: Host, b: Host): Promise<void> {
		const directions = [`"${a.port}" . "${b.port}"`, `"${b.port}" . "${a.port}"`];
		const elements = directions.flatMap((direction) => BOTH.map((protocol) => `${direction} . ${protocol}`));
		await this.#apply(`delete element bridge board cut { ${elements.join(', ')} }\n`);
	}

	/** Drops this percentage of packets on every link, in each direction. */
	async lose(percent: number): Promise<void> {
		const rule = `add rule bridge board loss numgen random mod 100 < ${percent} counter name dropped drop\n`;
		await this.#apply(`flush chain bridge board loss\n${percent > 0 ? rule : ''}`);
	}

	/** Removes all blocks and packet loss. */
	async heal(): Promise<void> {
		await this.#apply('flush set bridge board cut\nflush chain bridge board loss\n');
	}

	/** Number of packets dropped so far, for checking that a fault had an effect. */
	async dropped(): Promise<number> {
		const text = await run('ip', [
			'netns',
			'exec',
			this.#hub,
			'nft',
			'-j',
			'list',
			'counters',
			'table',
			'bridge',
			'board',
		]);
		const { nftables }: { nftables: { counter?: { packets: number } }[] } = JSON.parse(text);
		return nftables.reduce((sum, { counter }) => sum + (counter?.packets ?? 0), 0);
	}

	/** Applies the commands atomically. */
	async #apply(commands: string): Promise<void> {
		await run('ip', ['netns', 'exec', this.#hub, 'nft', '-f', '-'], commands);
	}
}
