// The data sources of the HTTP routes.

import type { DiscoveryHealth } from '../../discovery/index.ts';
import type { LiveAbout, StatusSource } from '../../status/index.ts';
import type { ActionContext, NodeQueries } from '../actions/index.ts';
import type { PlaybackDoor } from './playback.ts';

/** The data sources of the HTTP service. */
export interface HttpViews {
	/** Read at each request, because a playback can switch to another node. */
	readonly source: StatusSource;
	/** The Prometheus metrics; absent in a playback. */
	readonly metrics?: { readonly contentType: string; page(): string | Promise<string> };
	/** Results of the discovery providers. Default: none. */
	readonly discovery?: () => readonly DiscoveryHealth[];
	/** Whether the node is ready, and if not, the reasons, one sentence each. */
	readonly ready: ActionContext['ready'];
	/** Information about the process. */
	readonly facts: LiveAbout['facts'];
	/** Whether this is a real, recorded or simulated node. Default: a real one. */
	readonly origin?: LiveAbout['origin'];
	/** Runs the checks of the doctor; absent if there is none. @throws {RangeError} for unknown names. */
	readonly examine?: NodeQueries['examine'];
	/** Asks members whose view differs for their ring; absent in a playback. */
	readonly compareRings?: NodeQueries['compareRings'];
	/** How advice shows settings. Default: as environment variables. */
	readonly formatSetting?: ActionContext['formatSetting'];
	/** Directory of the built dashboard. Default: none. */
	readonly dashboard?: string;
	/** Playback controls of a recording. */
	readonly playback?: PlaybackDoor;
}
