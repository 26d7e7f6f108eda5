// Entry point `longbow-mesh/status`: the status data shown by the CLI, the APIs and the dashboard.

export {
	type Asked,
	type Clock,
	changeOf,
	clock,
	countStates,
	type DiscoveryObject,
	type DiscoveryProblemObject,
	discoveryObject,
	type EventDescription,
	type EventDescriptionContext,
	EventLog,
	type EventLogPage,
	type EventLogView,
	type EventObject,
	type EventPage,
	Evidence,
	type EvidenceView,
	type ExplainContext,
	eventObject,
	eventPage,
	explainWhy,
	fold,
	type InfoObject,
	infoObject,
	type LastReceivedView,
	LIKELY_CODES,
	LIVE_LIMITS,
	type LikelyCode,
	type ListExcerpt,
	type LiveAbout,
	type LiveBeat,
	type LiveBytes,
	type LiveChange,
	type LiveCounters,
	type LiveCursor,
	type LiveDelta,
	type LiveDetection,
	type LiveGroup,
	type LiveHealth,
	LiveHistory,
	type LiveHistorySecond,
	type LiveHistoryView,
	type LiveJob,
	type LiveJobs,
	type LiveMember,
	type LiveMesh,
	type LiveMissedMessages,
	type LiveNews,
	type LiveNode,
	type LivePlayback,
	type LiveProvider,
	type LiveRegistry,
	type LiveRing,
	type LiveRun,
	type LiveSecond,
	type LiveService,
	type LiveSnapshot,
	type LiveSplit,
	type LiveStalledTopic,
	type LiveTopicActivity,
	type LiveTopics,
	type LiveTraffic,
	LiveView,
	type LiveViews,
	type LostProbe,
	MARKS,
	type MemberObject,
	type MemberStateChange,
	type MemberView,
	type MeshSummary,
	type MessagesStatus,
	markRttMs,
	memberObject,
	memberObjects,
	memberView,
	meshSummary,
	type NextStep,
	type NodeHealth,
	type NodeInfo,
	NodeStatus,
	type NodeStatusParts,
	nodeHealth,
	type Observer,
	type OtherView,
	type Part,
	PLAYBACK_SPEEDS,
	type PlaybackCommand,
	type PlaybackDiffering,
	type PlaybackDocument,
	type PlaybackMark,
	type ProbeFigures,
	type ProbeHistory,
	type ProcessFacts,
	type ProviderHealth,
	type ProviderObject,
	plainText,
	probeFigures,
	probeMark,
	problems,
	type Rejection,
	type RejectionsView,
	type RingDifference,
	type RingObject,
	type RingOwner,
	type RingQuery,
	ringObject,
	SELF_CODES,
	type SelfCode,
	type ServiceCondition,
	type StatusSource,
	type SuspicionRecord,
	type TimelineKind,
	type TimelineLine,
	type TopicCounts,
	type TopicsStatus,
	tellEvent,
	type UnreachableAddress,
	userTags,
	type Verdict,
	type VerdictContext,
	type VerdictKind,
	type ViewsObject,
	type ViewsSummary,
	verdictOf,
	viewsObject,
	type WallMs,
	type WhyDocument,
	whyDocument,
} from '../status/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	accuserOf,
	/** @deprecated Internal helper, kept for compatibility. */
	ageText,
	/** @deprecated Internal helper, kept for compatibility. */
	agoText,
	/** @deprecated Internal helper, kept for compatibility. */
	changeableTags,
	/** @deprecated Internal helper, kept for compatibility. */
	closestMatch,
	/** @deprecated Internal helper, kept for compatibility. */
	countText,
	/** @deprecated Internal helper, kept for compatibility. */
	diedInOutage as lostTogether,
	/** @deprecated Internal helper, kept for compatibility. */
	digestText,
	/** @deprecated Internal helper, kept for compatibility. */
	durationText,
	/** @deprecated Internal helper, kept for compatibility. */
	healthWord,
	/** @deprecated Internal helper, kept for compatibility. */
	ignored,
	/** @deprecated Internal helper, kept for compatibility. */
	leftText,
	/** @deprecated Internal helper, kept for compatibility. */
	median,
	/** @deprecated Internal helper, kept for compatibility. */
	msText,
	/** @deprecated Internal helper, kept for compatibility. */
	oddViews,
	/** @deprecated Internal helper, kept for compatibility. */
	parseRfc3339,
	/** @deprecated Internal helper, kept for compatibility. */
	percentText,
	/** @deprecated Internal helper, kept for compatibility. */
	plural,
	/** @deprecated Internal helper, kept for compatibility. */
	quantile,
	/** @deprecated Internal helper, kept for compatibility. */
	REFUSAL,
	/** @deprecated Internal helper, kept for compatibility. */
	rateText,
	/** @deprecated Internal helper, kept for compatibility. */
	rfc3339,
	/** @deprecated Internal helper, kept for compatibility. */
	spanText,
	/** @deprecated Internal helper, kept for compatibility. */
	wholeSecond,
	/** @deprecated Internal helper, kept for compatibility. */
	worstFirst,
	/** @deprecated Internal helper, kept for compatibility. */
	worstMember,
} from '../status/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './ring.ts';
export type {} from './swim.ts';
