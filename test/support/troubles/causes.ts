// The causes that the tools can name, each with the words by which a reader recognizes it.

const WORDS = {
	network:
		/firewall|cut off|partition|network (to it|path|outage)|or network|path .*is cut|blocked|Packets (pass only|from \w+ do not)/,
	'cut path': /path .*is cut|network path/,
	loss: /packet loss|packets are lost|lost packet|loses [\w ]*packets/i,
	'slow network': /slow network|network is (very )?slow|answers slowly|is above ackTimeout/,
	MTU: /smaller MTU|large packets/i,
	load: /stall|busy|overloaded|node is slow|event loop|process or host/,
	crash: /crash|process or host|has stopped|or restart/,
	port: /the host and the port|wrong address or port/,
	address: /advertise|wrong address|another address/,
	key: /(another|other|different|that) keys?|cannot decrypt/,
	label: /(another|different|wrong|or|keys,) label|label differs/,
	'no provider': /no discovery|no peers are configured/,
	selector: /selector .* matches no pod/,
	Role: /is not allowed to list pods/,
	'DNS record': /does not exist \(ENOTFOUND\)/,
} as const;

export type Cause = keyof typeof WORDS;

export function causesIn(text: string): Cause[] {
	return (Object.keys(WORDS) as Cause[]).filter((cause) => WORDS[cause].test(text));
}
