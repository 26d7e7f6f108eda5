// The checks that apply to every running node. The agent adds checks of its configuration.

import { checkAddr } from './checks/addr.ts';
import { checkClock } from './checks/clock.ts';
import { checkDiscovery } from './checks/discovery.ts';
import { checkLabel } from './checks/label.ts';
import { checkMtu } from './checks/mtu.ts';
import { checkPeers } from './checks/peers.ts';
import { checkHealth, checkJobs, checkMessages } from './checks/service.ts';
import { checkTcp } from './checks/tcp.ts';
import { checkTiming } from './checks/timing.ts';
import { checkUdpIn } from './checks/udp-in.ts';
import { checkUdpOut } from './checks/udp-out.ts';
import { checkViews } from './checks/views.ts';
import type { Check, CheckId } from './context.ts';

export const CHECKS: Readonly<Partial<Record<CheckId, Check>>> = {
	addr: checkAddr,
	discovery: checkDiscovery,
	'udp-out': checkUdpOut,
	'udp-in': checkUdpIn,
	tcp: checkTcp,
	mtu: checkMtu,
	label: checkLabel,
	clock: checkClock,
	timing: checkTiming,
	views: checkViews,
	peers: checkPeers,
	health: checkHealth,
	jobs: checkJobs,
	messages: checkMessages,
};
