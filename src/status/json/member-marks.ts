// Words the marks of a member, which show problems that its state does not.

import { label } from '../../base/index.ts';
import type { MemberMarks } from './member-object.ts';

/** What follows the state: `, degraded`, `, silent`, `, cut path, detour via api-3`, or nothing. */
export function marksText({ Degraded, Silent, CutPath }: MemberMarks): string {
	const detour = CutPath?.Helper ? `detour via ${label(CutPath.Helper)}` : 'no detour';
	return `${Degraded ? ', degraded' : ''}${Silent ? ', silent' : ''}${CutPath ? `, cut path, ${detour}` : ''}`;
}
