// Repeats a lost ping often enough to tell packet loss from a blocked path, within the time that the doctor may take.

const BURST_PINGS = 10;

/** Sends one ping, or several at once if an earlier one was lost. */
export function pingOrBurst<T>(wasLost: boolean, ping: () => Promise<T>): Promise<T[]> {
	return Promise.all(Array.from({ length: wasLost ? BURST_PINGS : 1 }, ping));
}
