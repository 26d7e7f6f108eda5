// actions: the operations of the status API, shared by gRPC and HTTP.
export { ACTIONS, findAction, runAction } from './actions.ts';
export { withLocalAdvice } from './answers.ts';
export { parseBody } from './body.ts';
export type {
	ActionContext,
	JoinResult,
	LeaveAnswer,
	NodeCommands,
	NodeQueries,
	PublishAnswer,
	RemoveAnswer,
	TagsAnswer,
} from './context.ts';
export {
	FlightError,
	type FlightErrorCode,
	invalid,
	STATUS_NAMES,
	TLS_TROUBLES,
	type TlsTrouble,
	toFlightError,
} from './error.ts';
export type { EventsObject } from './follow.ts';
export type { KeyOperation, KeysRequest, KeysResult } from './keys.ts';
export type { LiveDocument } from './live.ts';
export type { HeardMessage, MessageData, QueryAnswer } from './messages.ts';
export { groupRequest, MAX_OWNERS, routes } from './routes.ts';
