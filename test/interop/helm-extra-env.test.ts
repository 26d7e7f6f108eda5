// The variables that the agent gets from the chart and its `extraEnv` together.

import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { only, render } from './support/helm.ts';
import { environmentOf } from './support/image-pod.ts';

const ID = 'LONGBOW_NODE_ID';
const PORT = 'LONGBOW_GOSSIP_PORT';
const TAGS = 'LONGBOW_GOSSIP_TAGS';

const text = (name: string, value: string): object => ({ name, value });
const podIp = (name: string): object => ({ name, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } });

describe.runIf(kubeToolsPresent('extraEnv of the Helm chart'))('extraEnv', () => {
	it.each<[string, object[], object]>([
		['overrides fields and texts', [text(ID, 'a'), podIp(TAGS)], { [ID]: 'a', [TAGS]: '10.0.0.5' }],
		['overrides with an empty text', [text(TAGS, '')], { [TAGS]: '' }],
		['overrides its own entries', [text('A', '1'), text('A', '$(A)2'), text('A', '$(A)3')], { A: '123' }],
		['provides a variable for a tag', [podIp('ZONE')], { [TAGS]: 'zone=10.0.0.5' }],
		['refers to the chart', [text('ZONE', `$(${PORT})`), text('A', `$(${TAGS})`)], { A: 'zone=7946' }],
		['refers to an override', [text(PORT, '1'), text('A', `$(${PORT})`)], { A: '1' }],
		['extends the variable that it overrides', [text(ID, `east-$(${ID})`)], { [ID]: 'east-longbow-0' }],
		['keeps escapes and line breaks', [text('A', '$$(POD_IP)\n"<b>"\n')], { A: '$(POD_IP)\n"<b>"\n' }],
	])('%s, and lists no name twice', async (_, extraEnv, expected) => {
		const objects = await render({ values: { extraEnv, gossip: { tags: { zone: '$(ZONE)' } } } });
		const [container] = only(objects, 'StatefulSet').spec.template.spec.containers;
		const variables = environmentOf(container, 'longbow-0', { address: '10.0.0.5' });
		expect(variables).toMatchObject(expected);
		expect(container.env).toHaveLength(Object.keys(variables).length);
	});
});
