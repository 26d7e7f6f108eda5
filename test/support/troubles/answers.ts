// Collects what `why`, the doctor and the headline of one member say, as text.

import { clock } from '../../../src/base/index.ts';
import type { DoctorReport } from '../../../src/serve/doctor/index.ts';
import { type LiveSnapshot, plainText, verdictOf, type WhyDocument } from '../../../src/status/index.ts';

/** `why` is about the other end of the trouble, and `self` is `why` about the member that is asked. */
export type Tool = 'why' | 'self' | 'doctor' | 'headline';
/** One text for each tool, and for the doctor one for each check that warns or fails. */
export type Answers = Readonly<Record<Tool, readonly string[]>>;

/** `page` returns the body of a route below `/api/v1/`. */
export async function answersOf(
	page: (route: string) => Promise<string>,
	examine: () => Promise<DoctorReport>,
	other: string,
): Promise<Answers> {
	const why = async (member: string): Promise<string> => {
		const document: WhyDocument | { error: string } = JSON.parse(await page(`why?member=${member}`));
		return 'error' in document ? document.error : document.likely.text;
	};
	const snapshot: LiveSnapshot = JSON.parse(await page('status'));
	const { line, detail } = verdictOf(snapshot, { now: snapshot.at, times: clock(true), host: '' });
	return {
		headline: [plainText([...line, ' ', ...detail])],
		why: [await why(other)],
		self: [await why(snapshot.node.name)],
		doctor: complaintsOf(await examine()),
	};
}

/** Omits the warning that TCP is closed, which is true in every row of the table. */
function complaintsOf({ checks }: DoctorReport): string[] {
	return checks
		.filter(({ id, result }) => result === 'fail' || (result === 'warn' && id !== 'tcp'))
		.map(({ id, text, why }) => `${id}: ${text}. ${why ?? ''}`);
}
