// Describes a fault profile and history in one line, omitting disabled faults.

import { durationText, plural, roughPercent } from '../base/index.ts';
import { FAULT_KINDS } from './fault-kinds.ts';
import type { Fault } from './history.ts';
import type { Weather } from './weather.ts';

/** Describes a run's faults in one line: `loss 3%, delay 5ms +10ms, 2 partitions, 4 stalls ≤ 9.0s, 6 crashes`. */
export function weatherText(weather: Weather, history: readonly Fault[]): string {
	return [...linkParts(weather), ...hostParts(weather), ...faultParts(history)].join(', ');
}

function linkParts(weather: Weather): string[] {
	const { link, badLinks, badLinkLoss, packetlessLinks, streamlessLinks, refusingLinks = 0, streams } = weather;
	const jitter = link.jitterMs > 0 ? ` +${fineDuration(link.jitterMs)}` : '';
	return [
		link.loss > 0 ? `loss ${roughPercent(link.loss)}` : 'no loss',
		link.burstStart > 0
			? `bursts of ${Math.round(link.burstPackets)} packets with loss ${roughPercent(link.burstLoss)}`
			: '',
		`delay ${fineDuration(link.delayMs)}${jitter}`,
		weather.regionRttMs ? `3 regions with a round trip of ${fineDuration(weather.regionRttMs)}` : '',
		link.reorder > 0 ? `reordering ${roughPercent(link.reorder)}` : '',
		link.duplication > 0 ? `duplication ${roughPercent(link.duplication)}` : '',
		link.mtuBytes < 65_507 ? `MTU ${Math.round(link.mtuBytes)} bytes` : '',
		badLinks > 0 ? `${roughPercent(badLinks)} of links with loss ${roughPercent(badLinkLoss)}` : '',
		packetlessLinks > 0 ? `${roughPercent(packetlessLinks)} of links without UDP` : '',
		streamlessLinks > 0 ? `${roughPercent(streamlessLinks)} of links without TCP` : '',
		refusingLinks > 0 ? `${roughPercent(refusingLinks)} of links refusing TCP` : '',
		streams ? '' : 'no TCP',
	].filter((part) => part !== '');
}

function hostParts({ clockSkew, foreign, proxies = 0, pauseMs = 0 }: Weather): string[] {
	return [
		pauseMs > 0 ? `regular pauses of ${fineDuration(pauseMs)}` : '',
		clockSkew > 0 ? `clocks ±${roughPercent(clockSkew)}` : '',
		foreign > 0 ? plural(foreign, 'plain memberlist node') : '',
		proxies > 0 ? `${roughPercent(proxies)} of hosts behind a TCP proxy` : '',
	].filter((part) => part !== '');
}

function faultParts(history: readonly Fault[]): string[] {
	return FAULT_KINDS.flatMap(({ one, many, includes }) => {
		const faults = history.filter(includes);
		if (faults.length === 0) return [];
		const longest = Math.max(0, ...faults.map((fault) => ('forMs' in fault ? fault.forMs : 0)));
		const length = longest > 0 ? ` ≤ ${durationText(longest)}` : '';
		return [`${plural(faults.length, one, many)}${length}`];
	});
}

function fineDuration(ms: number): string {
	return ms < 10 ? `${Number(ms.toPrecision(2))}ms` : durationText(ms);
}
