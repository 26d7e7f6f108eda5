// The default gateways in the routing tables of Linux.

import { expect, it } from 'vitest';
import { gatewaysIn } from './gateways.ts';

const IPV4 = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
tun0\t00000000\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0
eth0\t00000000\t010012AC\t0003\t0\t0\t0\t00000000\t0\t0\t0
wlan0\t00000000\tFE01A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0
ppp0\t00000000\t00000000\t0001\t0\t0\t700\t00000000\t0\t0\t0
eth0\t0000000A\t090012AC\t0003\t0\t0\t0\t000000FF\t0\t0\t0
`;
const ANY = `${'0'.repeat(32)} 00`;
const IPV6 = `fd010000000000000000000000000000 40 ${ANY} fd000000000000000000000000000009 00000400 00000001 00000000 00000003     eth0
${ANY} ${ANY} fd000000000000000000000000000001 00000400 00000001 00000000 00000003     eth0
${ANY} ${ANY} 00000000000000000000000000000000 ffffffff 00000001 00000000 00200200       lo
`;

it('finds the gateways of default routes in both families, and of no other route', () => {
	expect(gatewaysIn(IPV4, IPV6)).toEqual(['172.18.0.1', '192.168.1.254', 'fd00::1']);
});
