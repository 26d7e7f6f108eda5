// The types of the HTTP API's JSON documents, by their schema name in docs/openapi.yaml.

import type { Readiness } from '../../../src/mesh/index.ts';
import type { ClusterStatus } from '../../../src/serve/actions/context.ts';
import type { EventsObject, FlightErrorCode, LiveDocument } from '../../../src/serve/actions/index.ts';
import type { RoutesDocument } from '../../../src/serve/actions/routes.ts';
import type { DoctorReport } from '../../../src/serve/doctor/index.ts';
import type * as api from '../../../src/serve/http/api.ts';
import type * as status from '../../../src/status/index.ts';

interface ErrorDocument {
	readonly error: string;
	/** The gRPC status code, if the request has an equivalent action. */
	readonly code?: FlightErrorCode;
	/** For an unknown path: all paths. */
	readonly paths?: readonly string[];
}

export interface Documents {
	ClusterStatus: ClusterStatus;
	DiscoveryDocument: api.DiscoveryDocument;
	DiscoveryObject: status.DiscoveryObject;
	DoctorReport: DoctorReport;
	ErrorDocument: ErrorDocument;
	EventsDocument: api.EventsDocument;
	EventsObject: EventsObject;
	HealthDocument: api.HealthDocument;
	IdentityDocument: api.IdentityDocument;
	InfoObject: status.InfoObject;
	LiveData: status.LiveSnapshot | status.LiveDelta | status.LiveBeat;
	LiveDocument: LiveDocument;
	LivePlayback: status.LivePlayback;
	LiveSnapshot: status.LiveSnapshot;
	MemberList: status.MemberObject[];
	MemberObject: status.MemberObject;
	MembersDocument: api.MembersDocument;
	PlaybackCommand: status.PlaybackCommand;
	PlaybackDocument: status.PlaybackDocument;
	Readiness: Readiness;
	RingObject: status.RingObject;
	RoutesDocument: RoutesDocument;
	ViewsObject: status.ViewsObject;
	WhyDocument: status.WhyDocument;
}
