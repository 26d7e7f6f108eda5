// @generated from commit 5dd105c by `node scripts/freeze-replay-engine.mjs`. Do not edit.
import { Deserializer } from "node:v8";
// src/journal/journal-error.ts
var JournalError = class extends Error {
	code;
	version;
	constructor(code, message, options = {}) {
		super(message, options);
		this.name = "JournalError";
		this.code = code;
		this.version = options.version;
	}
};
// src/swim/address.ts
function formatAddress(address) {
	return address.host.includes(":") ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}
function sameAddress(a, b) {
	return a === b || a.port === b.port && a.host === b.host;
}
function ipText(bytes) {
	if (bytes.length === 4) return bytes.join(".");
	if (bytes.length !== 16) return void 0;
	if (isMapped(bytes)) return ipText(bytes.subarray(12));
	const groups = [];
	for (let i = 0; i < 16; i += 2) groups.push(bytes[i] << 8 | bytes[i + 1]);
	return compressGroups(groups);
}
function ipBytes(host) {
	return host.includes(":") ? ipv6Bytes(host.split("%", 1)[0]) : ipv4Bytes(host);
}
function isMapped(bytes) {
	for (let i = 0; i < 10; i++) if (bytes[i] !== 0) return false;
	return bytes[10] === 255 && bytes[11] === 255;
}
function compressGroups(groups) {
	let best = -1;
	let bestLength = 1;
	for (let start = 0; start < groups.length; start++) {
		let end = start;
		while (end < groups.length && groups[end] === 0) end++;
		if (end - start > bestLength) {
			best = start;
			bestLength = end - start;
		}
	}
	const hex = (part) => part.map((g) => g.toString(16)).join(":");
	if (best < 0) return hex(groups);
	return `${hex(groups.slice(0, best))}::${hex(groups.slice(best + bestLength))}`;
}
function ipv4Bytes(host) {
	const parts = host.split(".");
	if (parts.length !== 4) return void 0;
	const bytes = new Uint8Array(4);
	for (let i = 0; i < 4; i++) {
		const part = parts[i];
		if (!/^(0|[1-9]\d{0,2})$/.test(part) || Number(part) > 255) return void 0;
		bytes[i] = Number(part);
	}
	return bytes;
}
function ipv6Bytes(host) {
	const halves = host.split("::");
	if (halves.length > 2) return void 0;
	const head = groupBytes(halves[0], halves.length === 1);
	const tail = groupBytes(halves[1] ?? "", true);
	if (!head || !tail) return void 0;
	const length = head.length + tail.length;
	if (halves.length === 1 ? length !== 16 : length > 14) return void 0;
	const bytes = new Uint8Array(16);
	bytes.set(head);
	bytes.set(tail, 16 - tail.length);
	return bytes;
}
function groupBytes(text, atEnd) {
	if (text === "") return [];
	const bytes = [];
	const groups = text.split(":");
	for (const [index, group] of groups.entries()) if (atEnd && group.includes(".") && index === groups.length - 1) {
		const v4 = ipv4Bytes(group);
		if (!v4) return void 0;
		bytes.push(...v4);
	} else {
		if (!/^[0-9a-fA-F]{1,4}$/.test(group)) return void 0;
		const value = Number.parseInt(group, 16);
		bytes.push(value >> 8, value & 255);
	}
	return bytes;
}
// src/swim/bytes.ts
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const EMPTY = new Uint8Array(0);
function utf8(text) {
	return encoder.encode(text);
}
function utf8Text(bytes) {
	return decoder.decode(bytes);
}
function copyBytes(bytes) {
	return new Uint8Array(bytes);
}
function sameBytes(a, b) {
	if (a.length !== b.length) return false;
	for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
	return true;
}
function compareBytes(a, b) {
	const length = Math.min(a.length, b.length);
	for (let i = 0; i < length; i++) {
		const difference = a[i] - b[i];
		if (difference !== 0) return difference;
	}
	return a.length - b.length;
}
var ByteRange = class {
	bytes = EMPTY;
	start = 0;
	end = 0;
	get length() {
		return this.end - this.start;
	}
	set(bytes, start, end) {
		this.bytes = bytes;
		this.start = start;
		this.end = end;
	}
	clear() {
		this.set(EMPTY, 0, 0);
	}
	equals(other) {
		const length = this.end - this.start;
		if (length !== other.length) return false;
		for (let i = 0; i < length; i++) if (this.bytes[this.start + i] !== other[i]) return false;
		return true;
	}
	view() {
		return this.bytes.subarray(this.start, this.end);
	}
	copy() {
		return copyBytes(this.view());
	}
	text() {
		return utf8Text(this.view());
	}
};
// src/swim/codec.ts
var WireError = class extends Error {
	code;
	constructor(code, message) {
		super(message);
		this.name = "WireError";
		this.code = code;
	}
};
// src/swim/state/admission.ts
const REMEMBERED_HOSTS = 4096;
const MAPPED_PREFIX_BITS = 96;
var Admission = class {
	#networks;
	#names;
	verdicts = new Map();
	constructor(networks, names) {
		this.#networks = networks.map(parseNetwork);
		this.#names = names;
	}
	allowsHost(host) {
		if (this.#networks.length === 0) return true;
		const remembered = this.verdicts.get(host);
		if (remembered !== void 0) return remembered;
		const bytes = ipBytes(host);
		const verdict = bytes !== void 0 && this.allowsAddress(bytes);
		if (this.verdicts.size >= REMEMBERED_HOSTS) this.verdicts.clear();
		this.verdicts.set(host, verdict);
		return verdict;
	}
	allowsAddress(address) {
		if (this.#networks.length === 0) return true;
		const bytes = unmapped(address);
		return this.#networks.some((network) => contains(network, bytes));
	}
	allowsName(name) {
		if (this.#names.length === 0) return true;
		const text = [...utf8Text(name)];
		return this.#names.some((pattern) => matches$1([...pattern], text));
	}
};
function parseNetwork(text) {
	const [, host = "", prefix] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
	const bytes = ipBytes(host);
	const bits = prefix === void 0 ? (bytes?.length ?? 0) * 8 : Number(prefix);
	if (bytes === void 0 || bits > bytes.length * 8) throw new RangeError(`${JSON.stringify(text)} is not a network such as 10.0.0.0/8 or fd00::/8`);
	const plain = unmapped(bytes);
	if (plain.length === bytes.length) return {
		bytes,
		bits
	};
	return {
		bytes: plain,
		bits: Math.max(0, bits - MAPPED_PREFIX_BITS)
	};
}
function unmapped(bytes) {
	if (bytes.length !== 16 || bytes[10] !== 255 || bytes[11] !== 255) return bytes;
	for (let i = 0; i < 10; i++) if (bytes[i] !== 0) return bytes;
	return bytes.subarray(12);
}
function contains({ bytes, bits }, address) {
	if (address.length !== bytes.length) return false;
	const whole = bits >> 3;
	for (let i = 0; i < whole; i++) if (address[i] !== bytes[i]) return false;
	const rest = bits & 7;
	return rest === 0 || (address[whole] ^ bytes[whole]) >> 8 - rest === 0;
}
function matches$1(pattern, text) {
	let p = 0;
	let star = -1;
	let resumeAt = 0;
	for (let t = 0; t < text.length;) if (pattern[p] === "*") {
		star = p++;
		resumeAt = t;
	} else if (p < pattern.length && (pattern[p] === "?" || pattern[p] === text[t])) {
		p++;
		t++;
	} else if (star >= 0) {
		p = star + 1;
		t = ++resumeAt;
	} else return false;
	while (pattern[p] === "*") p++;
	return p === pattern.length;
}
// src/swim/xxhash32.ts
const P1 = 2654435761;
const P2 = 2246822519;
const P3 = 3266489917;
const P4 = 668265263;
const P5 = 374761393;
function xxHash32(bytes, seed = 0, start = 0, end = bytes.length) {
	let at = start;
	let hash;
	if (end - at >= 16) {
		let a = seed + P1 + P2 | 0;
		let b = seed + P2 | 0;
		let c = seed | 0;
		let d = seed - P1 | 0;
		for (; at <= end - 16; at += 16) {
			a = round(a, word$1(bytes, at));
			b = round(b, word$1(bytes, at + 4));
			c = round(c, word$1(bytes, at + 8));
			d = round(d, word$1(bytes, at + 12));
		}
		hash = rotate$1(a, 1) + rotate$1(b, 7) + rotate$1(c, 12) + rotate$1(d, 18) | 0;
	} else hash = seed + P5 | 0;
	hash = hash + (end - start) | 0;
	for (; at <= end - 4; at += 4) hash = Math.imul(rotate$1(hash + Math.imul(word$1(bytes, at), P3) | 0, 17), P4);
	for (; at < end; at++) hash = Math.imul(rotate$1(hash + Math.imul(bytes[at], P5) | 0, 11), P1);
	return avalanche(hash);
}
function avalanche(mixed) {
	let hash = mixed;
	hash = Math.imul(hash ^ hash >>> 15, P2);
	hash = Math.imul(hash ^ hash >>> 13, P3);
	return (hash ^ hash >>> 16) >>> 0;
}
function round(lane, input) {
	return Math.imul(rotate$1(lane + Math.imul(input, P2) | 0, 13), P1);
}
function rotate$1(value, bits) {
	return value << bits | value >>> 32 - bits;
}
function word$1(bytes, at) {
	return bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24;
}
const POOL_SLOTS = 32768;
var IdentityPool = class {
	#decodeTags;
	#slots;
	constructor(decodeTags, slots = POOL_SLOTS) {
		this.#decodeTags = decodeTags;
		this.#slots = new Array(slots);
	}
	identity(fields) {
		const nameHash = xxHash32(fields.name);
		const slot = (nameHash ^ xxHash32(fields.meta, fields.port)) & this.#slots.length - 1;
		const known = this.#slots[slot];
		if (known && sameIdentity(known, fields)) return known;
		const host = ipText(fields.addr);
		if (host === void 0) throw new RangeError(`address of ${fields.addr.length} bytes`);
		const meta = copyBytes(fields.meta);
		const tags = this.#decodeTags(meta);
		const address = {
			host,
			port: fields.port
		};
		const made = {
			name: utf8Text(fields.name),
			nameBytes: copyBytes(fields.name),
			nameHash,
			address,
			addressText: formatAddress(address),
			addressBytes: copyBytes(fields.addr),
			port: fields.port,
			meta,
			vsn: copyBytes(fields.vsn),
			protocol: [...fields.vsn],
			tags,
			extension: extensionOf(tags)
		};
		this.#slots[slot] = made;
		return made;
	}
};
function fieldsOf(identity) {
	return {
		name: identity.nameBytes,
		addr: identity.addressBytes,
		port: identity.port,
		meta: identity.meta,
		vsn: identity.vsn
	};
}
function sameIdentity(identity, fields) {
	return identity.port === fields.port && sameBytes(identity.nameBytes, fields.name) && sameBytes(identity.addressBytes, fields.addr) && sameBytes(identity.meta, fields.meta) && sameBytes(identity.vsn, fields.vsn);
}
function comparePayload(fields, identity) {
	return compareBytes(fields.addr, identity.addressBytes) || fields.port - identity.port || compareBytes(fields.meta, identity.meta) || compareBytes(fields.vsn, identity.vsn);
}
function addressOf(fields) {
	return {
		host: ipText(fields.addr) ?? "",
		port: fields.port
	};
}
function extensionOf(tags) {
	const text = tags["lb"];
	return text !== void 0 && /^[1-9]\d?$/.test(text) ? Number(text) : 0;
}
// src/swim/member.ts
const State = {
	alive: 0,
	suspect: 1,
	dead: 2,
	left: 3
};
const STATE_NAMES = [
	"alive",
	"suspect",
	"dead",
	"left"
];
function supersedes(incarnation, state, knownIncarnation, knownState) {
	return incarnation > knownIncarnation || incarnation === knownIncarnation && state > knownState;
}
// src/swim/gossip/push-pull.ts
const USER_STATE_BYTES_MAX = 20971520;
function localState(context, join) {
	const { table } = context;
	const nodes = [];
	for (let slot = 0; slot < table.slots; slot++) {
		if (!table.isKnown(slot)) continue;
		const told = context.recordOf(slot);
		const incarnation = slot === context.self ? told.incarnation : table.incarnation[slot];
		nodes.push({
			...fieldsOf(told.identity),
			incarnation,
			state: table.state(slot)
		});
	}
	return {
		join,
		nodes,
		userState: userState(context, join)
	};
}
function userState(context, join) {
	const state = context.delegate.localState?.(join) ?? EMPTY;
	if (state.length <= USER_STATE_BYTES_MAX) return state;
	context.reject("too-large", `a state of ${state.length} bytes of the delegate, which is not sent`, void 0);
	return EMPTY;
}
function hasUserState({ delegate, extensionVersion }) {
	return extensionVersion > 1 && (delegate.localState !== void 0 || delegate.remoteState !== void 0);
}
function pushPullPartner(context) {
	const { table, config } = context;
	const withAll = !config.extensions || hasUserState(context);
	const needsIt = (slot) => withAll || table.identity(slot).extension === 0;
	const [slot] = context.randomMembers(1, (other) => table.isAlive(other) && needsIt(other));
	return slot === void 0 ? void 0 : table.identity(slot);
}
function mergeRemoteState(context, membership, remote, asked) {
	const reason = checkVersions(context, remote.nodes);
	if (reason !== void 0) return reason;
	for (const entry of remote.nodes) mergeEntry(context, membership, entry, asked);
	if (asked && !remote.nodes.some(({ name }) => sameBytes(name, context.nameBytes))) membership.ownName.isFree();
	if (remote.userState.length > 0) context.delegate.remoteState?.(remote.userState, remote.join, deadOf(remote));
}
function deadOf({ nodes }) {
	return nodes.flatMap(({ name, state }) => state === State.dead ? [utf8Text(name)] : []);
}
function mergeEntry(context, membership, entry, asked) {
	const { name, incarnation } = entry;
	switch (entry.state) {
		case State.alive:
			membership.alive(entry, incarnation, "gossip", void 0, asked);
			break;
		case State.left:
			membership.dead(name, incarnation, name, "gossip", void 0);
			break;
		case State.suspect:
		case State.dead:
			membership.suspect(name, incarnation, EMPTY, "transfer", void 0);
			break;
		default: context.reject("bad-field", `state ${entry.state} in a push/pull`, void 0);
	}
}
function checkVersions(context, remote) {
	const { table } = context;
	const all = [...remote];
	const living = remote.filter((entry) => entry.state === State.alive && entry.vsn.length >= 6).map((entry) => entry.vsn);
	for (let slot = 0; slot < table.slots; slot++) {
		if (!table.isKnown(slot)) continue;
		const { nameBytes, vsn } = table.identity(slot);
		all.push({
			name: nameBytes,
			vsn
		});
		if (context.table.isAlive(slot)) living.push(vsn);
	}
	const range = understoodByAll(living);
	for (const { vsn } of all) {
		const protocol = vsn[2] ?? 0;
		const delegate = vsn[5] ?? 0;
		if (protocol < range.protocolMin || protocol > range.protocolMax) return `protocol version ${protocol} is not in [${range.protocolMin}, ${range.protocolMax}]`;
		if (delegate < range.delegateMin || delegate > range.delegateMax) return `delegate version ${delegate} is not in [${range.delegateMin}, ${range.delegateMax}] (check the compat option)`;
	}
}
function understoodByAll(living) {
	const most = (at) => Math.max(0, ...living.map((vsn) => vsn[at]));
	const least = (at) => Math.min(255, ...living.map((vsn) => vsn[at]));
	return {
		protocolMin: most(0),
		protocolMax: least(1),
		delegateMin: most(3),
		delegateMax: least(4)
	};
}
function pushPullIntervalMs(intervalMs, members) {
	if (members <= 32) return intervalMs;
	return intervalMs * (Math.ceil(Math.log2(members) - Math.log2(32)) + 1);
}
const Contact = {
	none: 0,
	acked: 1,
	dialed: 2,
	listens: 4
};
const FREE = 255;
const INITIAL_CAPACITY = 16;
const SLOTS_MAX = 2 ** 21;
const INDEX_LOAD_MAX = .7;
var MemberTable = class {
	identities = [];
	incarnation = new Uint32Array(INITIAL_CAPACITY);
	payloadIncarnation = new Uint32Array(INITIAL_CAPACITY);
	changedAt = new Float64Array(INITIAL_CAPACITY);
	seenAt = new Float64Array(INITIAL_CAPACITY);
	rttMs = new Float32Array(INITIAL_CAPACITY);
	streamOnly = new Uint8Array(INITIAL_CAPACITY);
	contact = new Uint8Array(INITIAL_CAPACITY);
	states = new Uint8Array(INITIAL_CAPACITY).fill(FREE);
	index = new Int32Array(32).fill(-1);
	free = [];
	order;
	counts = [
		0,
		0,
		0,
		0
	];
	get size() {
		return this.identities.length - this.free.length;
	}
	get slots() {
		return this.identities.length;
	}
	count(state) {
		return this.counts[state];
	}
	get live() {
		return this.counts[State.alive] + this.counts[State.suspect];
	}
	isKnown(slot) {
		return this.states[slot] !== FREE;
	}
	state(slot) {
		return this.states[slot];
	}
	isAlive(slot) {
		return this.states[slot] === State.alive;
	}
	isLive(slot) {
		return this.states[slot] <= State.suspect;
	}
	identity(slot) {
		return this.identities[slot];
	}
	find(name) {
		const mask = this.index.length - 1;
		for (let at = xxHash32(name.bytes, 0, name.start, name.end) & mask;; at = at + 1 & mask) {
			const slot = this.index[at];
			if (slot === -1 || name.equals(this.identities[slot].nameBytes)) return slot;
		}
	}
	findName(name) {
		const mask = this.index.length - 1;
		for (let at = xxHash32(name) & mask;; at = at + 1 & mask) {
			const slot = this.index[at];
			if (slot === -1 || sameBytes(name, this.identities[slot].nameBytes)) return slot;
		}
	}
	insert(identity, incarnation, state, now) {
		const slot = this.free.pop() ?? this.identities.length;
		if (slot === this.incarnation.length) this.#widen(Math.ceil(slot * 1.25));
		this.identities[slot] = identity;
		this.incarnation[slot] = incarnation;
		this.payloadIncarnation[slot] = incarnation;
		this.states[slot] = state;
		this.changedAt[slot] = now;
		this.seenAt[slot] = 0;
		this.rttMs[slot] = 0;
		this.streamOnly[slot] = 0;
		this.contact[slot] = Contact.none;
		this.counts[state]++;
		this.order = void 0;
		this.#addToIndex(slot);
		return slot;
	}
	takeOver(other, now) {
		const found = other.findName(this.identity(0).nameBytes);
		const own = found === -1 ? other.slots : found;
		const copy = (to, from) => {
			to.set(from.subarray(0, own), 1);
			to.set(from.subarray(own + 1, other.slots), own + 1);
		};
		this.identities = this.identities.concat(other.identities.slice(0, own), other.identities.slice(own + 1));
		this.#widen(Math.max(this.slots, INITIAL_CAPACITY));
		copy(this.incarnation, other.incarnation);
		copy(this.payloadIncarnation, other.payloadIncarnation);
		this.changedAt.fill(now, 1, this.slots);
		this.states.fill(State.alive, 1, this.slots);
		this.counts[State.alive] += this.slots - 1;
		this.order = void 0;
		this.index = other.index.map((slot) => slot === own ? 0 : slot === -1 || slot > own ? slot : slot + 1);
		if (found === -1) this.#addToIndex(0);
	}
	remove(slot) {
		this.counts[this.state(slot)]--;
		this.#removeFromIndex(slot);
		this.identities[slot] = void 0;
		this.states[slot] = FREE;
		this.free.push(slot);
		this.order = void 0;
	}
	setState(slot, state, now) {
		this.counts[this.state(slot)]--;
		this.counts[state]++;
		this.states[slot] = state;
		this.changedAt[slot] = now;
	}
	inHashOrder() {
		if (!this.order) {
			const pairs = new Float64Array(this.size);
			for (let slot = 0, at = 0; slot < this.slots; slot++) if (this.isKnown(slot)) pairs[at++] = this.identity(slot).nameHash * SLOTS_MAX + slot;
			this.order = Uint32Array.from(pairs.sort(), (pair) => pair - Math.floor(pair / SLOTS_MAX) * SLOTS_MAX);
		}
		return this.order;
	}
	snapshot(slot) {
		const identity = this.identity(slot);
		return {
			name: identity.name,
			address: identity.address,
			state: STATE_NAMES[this.state(slot)],
			incarnation: this.incarnation[slot],
			tags: identity.tags,
			protocol: identity.protocol,
			own: identity.extension > 0,
			changedAt: this.changedAt[slot],
			seenAt: this.seenAt[slot]
		};
	}
	#widen(capacity) {
		const widen = (from, to) => {
			to.set(from);
			return to;
		};
		this.incarnation = widen(this.incarnation, new Uint32Array(capacity));
		this.payloadIncarnation = widen(this.payloadIncarnation, new Uint32Array(capacity));
		this.changedAt = widen(this.changedAt, new Float64Array(capacity));
		this.seenAt = widen(this.seenAt, new Float64Array(capacity));
		this.rttMs = widen(this.rttMs, new Float32Array(capacity));
		this.streamOnly = widen(this.streamOnly, new Uint8Array(capacity));
		this.contact = widen(this.contact, new Uint8Array(capacity));
		this.states = widen(this.states, new Uint8Array(capacity).fill(FREE));
	}
	#growIndex(newest) {
		this.index = new Int32Array(this.index.length * 2).fill(-1);
		for (let slot = 0; slot < this.slots; slot++) if (slot !== newest && this.isKnown(slot)) this.#place(slot);
	}
	#addToIndex(slot) {
		if (this.size > this.index.length * INDEX_LOAD_MAX) this.#growIndex(slot);
		this.#place(slot);
	}
	#place(slot) {
		const mask = this.index.length - 1;
		let at = this.identity(slot).nameHash & mask;
		while (this.index[at] !== -1) at = at + 1 & mask;
		this.index[at] = slot;
	}
	#removeFromIndex(slot) {
		const mask = this.index.length - 1;
		let hole = this.identity(slot).nameHash & mask;
		while (this.index[hole] !== slot) hole = hole + 1 & mask;
		for (let at = hole + 1 & mask; this.index[at] !== -1; at = at + 1 & mask) {
			const home = this.identity(this.index[at]).nameHash & mask;
			if ((at - home & mask) >= (at - hole & mask)) {
				this.index[hole] = this.index[at];
				hole = at;
			}
		}
		this.index[hole] = -1;
	}
};
// src/swim/commands.ts
var Commands = class {
	#context;
	#parts;
	constructor(context, parts) {
		this.#context = context;
		this.#parts = parts;
	}
	perform(command) {
		const { joiner, gracefulLeave, incoming, outgoing } = this.#parts;
		switch (command.type) {
			case "join":
				joiner.join(command.id, command.addresses);
				break;
			case "leave":
				gracefulLeave.start(command.id);
				break;
			case "remove":
				this.#remove(command.id, command.name);
				break;
			case "set-tags":
				this.#renew(command);
				break;
			case "broadcast":
				this.#broadcast(command.body, command.key);
				break;
			case "receive":
				this.#context.delegate.userMessage?.(command.body, this.#context.selfIdentity.address);
				break;
			case "send":
				this.#send(command.to, command.body);
				break;
			case "discovered":
				joiner.discovered(command.addresses);
				break;
			case "tell":
				outgoing.tell(command);
				break;
			case "listen": incoming.isOpen = command.isOpen;
		}
	}
	reject(input) {
		if (!("id" in input)) return;
		if (input.type === "tell") {
			this.#context.outbox.report({
				type: "refused",
				id: input.id,
				code: "stopped"
			});
			return;
		}
		this.#context.outbox.settle(input.id, {
			type: "error",
			code: "MESH_STOPPED",
			message: "the node has stopped, or was not started"
		});
	}
	delegateHost(view) {
		const context = this.#context;
		const { table } = context;
		const nameHolder = () => {
			if (context.phase !== "conflicted" || context.claim === void 0) return void 0;
			const { identity, incarnation } = context.claim;
			const { address, tags, protocol, extension } = identity;
			return {
				...view.self,
				address,
				incarnation,
				tags,
				protocol,
				own: extension > 0
			};
		};
		return {
			get self() {
				return view.self;
			},
			get nameHolder() {
				return nameHolder();
			},
			member: (name) => view.member(name),
			memberAt: (address) => {
				const slot = context.liveAt(address);
				if (slot !== void 0) return table.snapshot(slot);
				const holder = nameHolder();
				return holder && sameAddress(holder.address, address) ? holder : void 0;
			},
			others: (count, except) => {
				const wanted = (slot) => table.isAlive(slot) && table.identity(slot).name !== except;
				return context.randomMembers(count, wanted).map((slot) => table.snapshot(slot));
			},
			remove: (name, forget) => this.#removeDead(table.findName(utf8(name)), forget),
			broadcast: (body, key) => this.#broadcast(body, key),
			send: (to, body) => this.#send(to, body)
		};
	}
	#remove(id, name) {
		const context = this.#context;
		const slot = context.table.findName(utf8(name));
		if (slot === -1) context.outbox.settle(id, {
			type: "error",
			code: "MESH_NO_MEMBER",
			message: `no member ${JSON.stringify(name)}`
		});
		else if (context.table.isLive(slot)) {
			const message = `${name} is ${STATE_NAMES[context.table.state(slot)]}`;
			context.outbox.settle(id, {
				type: "error",
				code: "MESH_MEMBER_ALIVE",
				message
			});
		} else {
			if (context.table.state(slot) === State.dead) context.delegate.removed?.(name);
			this.#removeDead(slot, false);
			context.outbox.settle(id, { type: "remove" });
		}
	}
	#removeDead(slot, forget) {
		if (slot === -1) return;
		const { membership } = this.#parts;
		if (this.#context.table.state(slot) === State.dead) membership.remove(slot);
		if (forget) membership.forget(slot);
	}
	#renew({ id, tags, host }) {
		const context = this.#context;
		if (context.phase === "leaving") {
			context.outbox.settle(id, {
				type: "error",
				code: "MESH_STOPPED",
				message: "the node is leaving"
			});
			return;
		}
		try {
			const addr = (host === void 0 ? void 0 : ipBytes(host)) ?? context.selfIdentity.addressBytes;
			this.#parts.membership.renewSelf(context.incarnation, {
				addr,
				meta: ownMeta(context, tags)
			});
			context.outbox.settle(id, { type: "set-tags" });
		} catch (error) {
			if (!(error instanceof RangeError)) throw error;
			context.outbox.settle(id, {
				type: "error",
				code: "MESH_TAGS_TOO_LARGE",
				message: error.message
			});
		}
	}
	#broadcast(body, key) {
		const context = this.#context;
		const encoded = context.codec.user(body);
		if (!context.outbox.queue.user(encoded, key)) context.ignore(encoded.length > context.codec.packetRoom ? "too-large" : "too-many");
	}
	#send(to, body) {
		const context = this.#context;
		const encoded = context.codec.user(body);
		if (encoded.length > context.codec.packetRoom) {
			context.ignore("too-large");
			return;
		}
		const packet = context.codec.packet();
		packet.message(encoded);
		context.outbox.send(to, packet.finish({ crc: false }), "user");
	}
};
function ownMeta({ codec, config, extensionVersion }, tags) {
	const ours = config.extensions ? { ["lb"]: String(extensionVersion) } : {};
	return codec.encodeTags({
		...ours,
		...tags
	});
}
// src/swim/state/broadcast-queue.ts
function retransmitLimit(mult, liveMembers) {
	return mult * Math.ceil(Math.log10(liveMembers + 1));
}
function disseminationMs(config, liveMembers) {
	return 2 * config.gossipIntervalMs * Math.ceil(Math.log10(liveMembers + 1));
}
var Tiers = class {
	tiers = [];
	tierOf = new Map();
	#onSent;
	size = 0;
	constructor(onSent) {
		this.#onSent = onSent;
	}
	has(key) {
		return this.tierOf.has(key);
	}
	put(key, bytes, queuedAt) {
		this.delete(key);
		this.#place(key, {
			bytes,
			queuedAt,
			transmits: 0
		});
	}
	get oldestAt() {
		let oldest = Number.POSITIVE_INFINITY;
		for (const tier of this.tiers) for (const { queuedAt } of tier.values()) oldest = Math.min(oldest, queuedAt);
		return oldest;
	}
	get leastSent() {
		const tier = this.tiers.findIndex(({ size }) => size > 0);
		return tier < 0 ? Number.POSITIVE_INFINITY : tier;
	}
	delete(key) {
		const tier = this.tierOf.get(key);
		if (tier === void 0) return;
		this.tiers[tier].delete(key);
		this.tierOf.delete(key);
		this.size--;
	}
	drain(packet, most, limit) {
		let taken = 0;
		const sent = [];
		for (const tier of this.tiers) for (const [key, broadcast] of tier) {
			if (taken === most) break;
			if (broadcast.bytes.length > packet.room) continue;
			packet.message(broadcast.bytes);
			sent.push([key, broadcast]);
			taken++;
		}
		for (const [key, broadcast] of sent) {
			this.delete(key);
			this.#onSent?.(broadcast.transmits);
			broadcast.transmits++;
			if (broadcast.transmits < limit) this.#place(key, broadcast);
		}
		return taken;
	}
	#place(key, broadcast) {
		while (this.tiers.length <= broadcast.transmits) this.tiers.push(new Map());
		this.tiers[broadcast.transmits].set(key, broadcast);
		this.tierOf.set(key, broadcast.transmits);
		this.size++;
	}
};
var BroadcastQueue = class {
	updateTiers;
	userTiers = new Tiers();
	#userLimit;
	#largest;
	#clock;
	userCount = 0;
	constructor({ userLimit, largestBytes = Number.POSITIVE_INFINITY, clock, counters }) {
		this.#userLimit = userLimit;
		this.#largest = largestBytes;
		this.#clock = clock;
		this.updateTiers = new Tiers((transmits) => {
			if (transmits === 0) counters.updatesSent++;
			else counters.updatesResent++;
		});
	}
	get size() {
		return this.updateTiers.size + this.userTiers.size;
	}
	get updates() {
		return this.updateTiers.size;
	}
	get oldestUpdateMs() {
		return this.updateTiers.size === 0 ? 0 : this.#clock.now - this.updateTiers.oldestAt;
	}
	get leastSent() {
		return this.updateTiers.leastSent;
	}
	get userMessages() {
		return this.userTiers.size;
	}
	hasUpdate(member) {
		return this.updateTiers.has(member);
	}
	update(member, encoded) {
		if (encoded.length > this.#largest) {
			this.updateTiers.delete(member);
			return false;
		}
		this.updateTiers.put(member, encoded, this.#clock.now);
		return true;
	}
	forget(member) {
		this.updateTiers.delete(member);
	}
	user(encoded, key) {
		if (encoded.length > this.#largest) return false;
		const name = key ?? `\u0000${this.userCount++}`;
		if (!this.userTiers.has(name) && this.userTiers.size >= this.#userLimit) return false;
		this.userTiers.put(name, encoded, this.#clock.now);
		return true;
	}
	drain(packet, mostUpdates, limit) {
		if (this.updateTiers.size > 0) this.updateTiers.drain(packet, mostUpdates, limit);
		if (this.userTiers.size > 0) this.userTiers.drain(packet, Number.POSITIVE_INFINITY, limit);
	}
};
// src/swim/state/timers.ts
const Timer = {
	relay: 0,
	ack: 1,
	probe: 2,
	suspicion: 3,
	join: 4,
	sync: 5,
	liveness: 6,
	stream: 7,
	leave: 8,
	gossip: 9,
	pushPull: 10,
	reconnect: 11,
	reap: 12,
	beacon: 13,
	message: 14
};
const NEVER$1 = Number.POSITIVE_INFINITY;
var Timers = class {
	deadlines = Object.values(Timer).map(() => NEVER$1);
	next = Timer.relay;
	get deadline() {
		return this.deadlines[this.next];
	}
	at(timer) {
		return this.deadlines[timer];
	}
	set(timer, at) {
		const all = this.deadlines;
		all[timer] = at;
		if (timer === this.next) this.next = earliest(all);
		else if (at < this.deadline || at === this.deadline && timer < this.next) this.next = timer;
	}
	setEarlier(timer, at) {
		if (at < this.deadlines[timer]) this.set(timer, at);
	}
	clear(timer) {
		this.set(timer, NEVER$1);
	}
	clearAll() {
		this.deadlines.fill(NEVER$1);
	}
	takeDue(now) {
		if (this.deadline > now) return void 0;
		const due = this.next;
		this.clear(due);
		return due;
	}
};
function earliest(all) {
	let first = 0;
	for (let timer = 1; timer < all.length; timer++) if (all[timer] < all[first]) first = timer;
	return first;
}
// src/swim/state/view-digest.ts
const BUCKET_SHIFT = 25;
const SECOND_SEED$1 = 2654435769;
function bucketOf(nameHash) {
	return nameHash >>> BUCKET_SHIFT;
}
var DigestSums = class {
	sums = new Uint32Array(256);
	a = 0;
	b = 0;
	version = 0;
	get digest() {
		return {
			a: this.a,
			b: this.b
		};
	}
	equals(a, b) {
		return this.a === a && this.b === b;
	}
	add(identity, incarnation) {
		this.#apply(identity, incarnation, 1);
	}
	remove(identity, incarnation) {
		this.#apply(identity, incarnation, -1);
	}
	addAll(other) {
		for (let i = 0; i < this.sums.length; i++) this.sums[i] = this.sums[i] + other.sums[i];
		this.a = this.a + other.a >>> 0;
		this.b = this.b + other.b >>> 0;
		this.version++;
	}
	#apply(identity, incarnation, sign) {
		const hashes = hashesOf(identity, incarnation);
		const a = sign * hashes.a;
		const b = sign * hashes.b;
		const at = bucketOf(identity.nameHash) * 2;
		this.sums[at] = this.sums[at] + a;
		this.sums[at + 1] = this.sums[at + 1] + b;
		this.a = this.a + a >>> 0;
		this.b = this.b + b >>> 0;
		this.version++;
	}
};
const recordHashes = new WeakMap();
function hashesOf(identity, incarnation) {
	const known = recordHashes.get(identity);
	if (known?.incarnation === incarnation) return known;
	const length = writeRecord(identity, incarnation);
	const made = {
		incarnation,
		a: xxHash32(scratch, 0, 0, length),
		b: xxHash32(scratch, SECOND_SEED$1, 0, length)
	};
	recordHashes.set(identity, made);
	return made;
}
let scratch = new Uint8Array(1024);
function writeRecord(identity, incarnation) {
	const { nameBytes, addressBytes, port, meta } = identity;
	const length = nameBytes.length + 1 + 4 + 16 + 2 + meta.length;
	if (scratch.length < length) scratch = new Uint8Array(length * 2);
	scratch.set(nameBytes);
	let at = nameBytes.length;
	scratch[at++] = 0;
	scratch[at++] = incarnation >>> 24;
	scratch[at++] = incarnation >>> 16;
	scratch[at++] = incarnation >>> 8;
	scratch[at++] = incarnation;
	at = writeAddress(addressBytes, at);
	scratch[at++] = port >>> 8;
	scratch[at++] = port;
	scratch.set(meta, at);
	return length;
}
function writeAddress(addressBytes, at) {
	if (addressBytes.length === 16) scratch.set(addressBytes, at);
	else {
		scratch.fill(0, at, at + 10);
		scratch.fill(255, at + 10, at + 12);
		scratch.set(addressBytes, at + 12);
	}
	return at + 16;
}
// src/swim/gossip/anti-entropy.ts
const ANSWER_PACKETS = 3;
const TRIES$1 = 4;
const PUSH_PACKETS = 16;
const NONCES_KEPT = 4096;
const CHURN_PATIENCE = 4;
const DIFFERS_BYTES = 16;
var AntiEntropy = class {
	#context;
	exchange;
	page;
	nonces = new Set();
	version = -1;
	unchangedSince = 0;
	mismatchSince;
	differsSince;
	startedAt = Number.NEGATIVE_INFINITY;
	agreed = false;
	constructor(context) {
		this.#context = context;
	}
	get busy() {
		return this.exchange !== void 0;
	}
	start(peer, done) {
		const context = this.#context;
		const nonce = context.random.uint32();
		this.exchange = {
			peer,
			nonce,
			done,
			cursor: 0,
			pages: 0,
			tries: 0,
			requestBytes: 0,
			differs: new Uint8Array(DIFFERS_BYTES),
			shared: new Set(),
			outdated: new Set()
		};
		this.#keepNonce(nonce);
		this.startedAt = context.now;
		this.differsSince = void 0;
		context.counters.syncsStarted++;
		this.#request(this.exchange);
	}
	compare(from, a, b) {
		const context = this.#context;
		const { now, sums } = context;
		if (context.phase !== "running") return;
		const patienceMs = disseminationMs(context.config, context.table.live);
		if (this.version !== sums.version) {
			this.version = sums.version;
			this.unchangedSince = now;
			this.mismatchSince = void 0;
		}
		context.counters.digestsCompared++;
		if (sums.equals(a, b)) {
			if (now - this.unchangedSince >= patienceMs) this.agreed = true;
			this.differsSince = void 0;
			return;
		}
		context.counters.digestMismatches++;
		this.mismatchSince ??= now;
		this.differsSince ??= now;
		const settled = now - this.mismatchSince >= patienceMs;
		const overdue = now - this.differsSince >= CHURN_PATIENCE * patienceMs;
		if (this.agreed && !settled && !overdue) return;
		if (this.busy || now - this.startedAt < context.config.protocolPeriodMs) return;
		this.start(from);
	}
	request(message, from) {
		const context = this.#context;
		if (this.exchange?.nonce === message.nonce) {
			const { peer } = this.exchange;
			this.#finish(this.exchange, false, "it is this node itself");
			context.book.remove(peer);
			return;
		}
		this.#keepNonce(message.nonce);
		const differs = differingBuckets(context.sums.sums, message.sums);
		const slots = context.table.inHashOrder();
		let at = firstAtOrAfter(slots, message.cursor, (slot) => context.table.identity(slot).nameHash);
		for (let packets = 0; packets < ANSWER_PACKETS; packets++) {
			const packet = context.codec.packet();
			packet.syncPage(message.nonce, differs, message.packetBytes);
			at = this.#fill(packet, slots, at, (slot) => this.#isWanted(slot, differs));
			const end = at === slots.length;
			packet.endPage({
				end,
				push: false
			});
			context.outbox.send(from, packet.finish({ crc: false }), "sync");
			if (end) return;
		}
	}
	openPage(page, from) {
		if (!this.nonces.has(page.nonce)) {
			this.#context.reject("bad-sync", "a page of no exchange of ours", from);
			return false;
		}
		const exchange = !page.push && this.exchange?.nonce === page.nonce ? this.exchange : void 0;
		if (exchange) for (let i = 0; i < DIFFERS_BYTES; i++) exchange.differs[i] |= page.differs.bytes[page.differs.start + i];
		this.page = {
			page,
			packetBytes: page.packetBytes,
			from,
			exchange,
			outdated: new Set(),
			lastHash: -1
		};
		return true;
	}
	record(slot, nameHash, merged) {
		const open = this.page;
		if (!open) return;
		open.lastHash = Math.max(open.lastHash, nameHash);
		if (slot < 0) return;
		if (merged === "stale") {
			open.outdated.add(slot);
			open.exchange?.outdated.add(slot);
			open.exchange?.shared.delete(slot);
		} else if (merged !== "rejected") {
			open.outdated.delete(slot);
			open.exchange?.outdated.delete(slot);
			open.exchange?.shared.add(slot);
		}
	}
	closePage() {
		const open = this.page;
		this.page = void 0;
		if (!open) return;
		if (open.page.push) this.#sendRecords(open.from, open.page.nonce, [...open.outdated], ANSWER_PACKETS * open.packetBytes);
		const { exchange } = open;
		if (!exchange || exchange !== this.exchange) return;
		exchange.pages++;
		exchange.tries = 0;
		exchange.cursor = Math.max(exchange.cursor, open.lastHash + 1);
		if (open.page.end) this.#complete(exchange);
		else if (exchange.pages === ANSWER_PACKETS) this.#request(exchange);
	}
	push(peer, nonce, slots) {
		this.#sendRecords(peer, nonce, slots);
	}
	retry() {
		const exchange = this.exchange;
		if (!exchange) return;
		const { peer, tries: requests, requestBytes } = exchange;
		if (requests < TRIES$1) this.#request(exchange);
		else {
			this.#context.outbox.emit({
				type: "transfer",
				peer,
				requests,
				requestBytes
			});
			this.#finish(exchange, false, "no answer to the state transfer");
		}
	}
	#request(exchange) {
		const context = this.#context;
		exchange.tries++;
		exchange.pages = 0;
		const packet = context.codec.packet();
		packet.syncRequest(exchange.nonce, exchange.cursor, context.sums.sums);
		const bytes = packet.finish({ crc: false });
		exchange.requestBytes = bytes.length;
		context.outbox.send(exchange.peer, bytes, "sync");
		context.timers.set(Timer.sync, context.now + 2 * context.config.ackTimeoutMs);
	}
	#complete(exchange) {
		const { table } = this.#context;
		const lacking = table.inHashOrder().filter((slot) => this.#isWanted(slot, exchange.differs) && !exchange.shared.has(slot));
		this.#sendRecords(exchange.peer, exchange.nonce, [...new Set([...lacking, ...exchange.outdated])]);
		this.#context.counters.syncsCompleted++;
		this.#finish(exchange, true, "");
	}
	#finish(exchange, ok, reason) {
		this.exchange = void 0;
		this.#context.timers.clear(Timer.sync);
		exchange.done?.(ok, reason);
	}
	#sendRecords(to, nonce, slots, mostBytes = Number.POSITIVE_INFINITY) {
		const context = this.#context;
		const known = slots.filter((slot) => context.table.isKnown(slot));
		let bytesLeft = mostBytes;
		for (let at = 0, packets = 0; at < known.length && packets < PUSH_PACKETS; packets++) {
			const packet = context.codec.packet();
			packet.syncPage(nonce, NO_BUCKETS);
			at = this.#fill(packet, known, at, () => true);
			packet.endPage({
				end: at === known.length,
				push: true
			});
			const bytes = packet.finish({ crc: false });
			bytesLeft -= bytes.length;
			if (bytesLeft < 0) return;
			context.outbox.send(to, bytes, "sync");
		}
	}
	#fill(packet, slots, from, wanted) {
		let records = 0;
		for (let at = from; at < slots.length; at++) {
			if (!wanted(slots[at])) continue;
			if (packet.record(this.#record(slots[at]))) records++;
			else if (records > 0) return at;
			else this.#context.ignore("too-large");
		}
		return slots.length;
	}
	#record(slot) {
		const { table, codec, nameBytes } = this.#context;
		const identity = table.identity(slot);
		const incarnation = table.incarnation[slot];
		const told = this.#context.recordOf(slot);
		const alive = codec.alive(told.identity, told.incarnation);
		switch (table.state(slot)) {
			case State.alive: return [alive];
			case State.suspect: return [alive, codec.suspect(identity.nameBytes, incarnation, nameBytes)];
			case State.dead: return [codec.dead(identity.nameBytes, incarnation, nameBytes)];
			case State.left: return [codec.dead(identity.nameBytes, incarnation, identity.nameBytes)];
		}
	}
	#isWanted(slot, differs) {
		const { table } = this.#context;
		return table.isLive(slot) && hasBucket(differs, bucketOf(table.identity(slot).nameHash));
	}
	#keepNonce(nonce) {
		this.nonces.delete(nonce);
		this.nonces.add(nonce);
		if (this.nonces.size > NONCES_KEPT) for (const oldest of this.nonces) {
			this.nonces.delete(oldest);
			break;
		}
	}
};
const NO_BUCKETS = new Uint8Array(DIFFERS_BYTES);
function differingBuckets(ours, theirs) {
	const differs = new Uint8Array(DIFFERS_BYTES);
	for (let bucket = 0; bucket < 128; bucket++) {
		const at = bucket * 2;
		if (ours[at] !== theirs[at] || ours[at + 1] !== theirs[at + 1]) differs[bucket >> 3] |= 1 << (bucket & 7);
	}
	return differs;
}
function hasBucket(bitmap, bucket) {
	return (bitmap[bucket >> 3] & 1 << (bucket & 7)) !== 0;
}
function firstAtOrAfter(slots, hash, hashOf) {
	let low = 0;
	let high = slots.length;
	while (low < high) {
		const middle = low + high >>> 1;
		if (hashOf(slots[middle]) < hash) low = middle + 1;
		else high = middle;
	}
	return low;
}
// src/swim/gossip/gossip.ts
const PMAX_CRC = 5;
const BATCH_MS = 5;
const FRESH_PACE = 1 / 8;
var Gossip = class {
	#context;
	lastAt = Number.NEGATIVE_INFINITY;
	constructor(context) {
		this.#context = context;
	}
	schedule() {
		const { timers, outbox, now, config, phase, isFirstRelease } = this.#context;
		if (phase === "stopped") return;
		if (isFirstRelease && timers.at(Timer.gossip) !== Number.POSITIVE_INFINITY) return;
		if (outbox.queue.size === 0 && outbox.beacon.transmits === Number.POSITIVE_INFINITY) return;
		timers.setEarlier(Timer.gossip, Math.max(now + BATCH_MS, this.lastAt + config.gossipIntervalMs * this.#pace()));
	}
	#pace() {
		const { config, outbox, isFirstRelease } = this.#context;
		const { queue, beacon, retransmitLimit } = outbox;
		const isSteady = isFirstRelease && retransmitLimit <= config.retransmitMult;
		const isLittle = queue.size <= config.updatesPerPacket && !isSteady;
		const leastSent = Math.min(queue.leastSent, beacon.transmits);
		return isLittle && leastSent * 2 < retransmitLimit ? FRESH_PACE : 1;
	}
	tick() {
		const context = this.#context;
		this.lastAt = context.now;
		const targets = context.randomMembers(context.config.gossipNodes, (slot) => this.#mayHear(slot));
		for (const slot of targets) {
			const packet = context.codec.packet();
			const identity = context.table.identity(slot);
			context.outbox.piggyback(packet, identity.extension > 0);
			if (packet.parts === 0) continue;
			const crc = identity.extension === 0 && identity.vsn[1] >= PMAX_CRC;
			context.outbox.send(identity.address, packet.finish({ crc }), "gossip");
		}
	}
	#mayHear(slot) {
		const { table, now, config, verified } = this.#context;
		if (table.isLive(slot)) return verified.trusts(slot);
		return table.state(slot) === State.dead && now - table.changedAt[slot] < config.gossipToTheDeadMs;
	}
};
// src/swim/state/counters.ts
const RTT_BOUNDS_MS = [
	.25,
	.5,
	1,
	2.5,
	5,
	10,
	25,
	50,
	100,
	250,
	500,
	1e3,
	2500
];
const PROPAGATION_BOUNDS_MS = [
	5,
	10,
	25,
	50,
	100,
	250,
	500,
	1e3,
	2500,
	5e3,
	1e4
];
function newCounters() {
	return {
		pingsSent: 0,
		pingsReceived: 0,
		probes: 0,
		probeAnswers: {
			direct: 0,
			late: 0,
			helper: 0,
			stream: 0,
			none: 0
		},
		rtt: {
			classes: new Uint32Array(RTT_BOUNDS_MS.length + 1),
			sumMs: 0
		},
		propagation: {
			classes: new Uint32Array(PROPAGATION_BOUNDS_MS.length + 1),
			sumMs: 0
		},
		traffic: {
			probe: newTraffic(),
			gossip: newTraffic(),
			sync: newTraffic(),
			user: newTraffic()
		},
		updatesSent: 0,
		updatesResent: 0,
		accusations: 0,
		confirmations: 0,
		refutations: 0,
		stalls: 0,
		streamsOpened: 0,
		streamsAccepted: 0,
		streamBytesSent: 0,
		streamBytesReceived: 0,
		digestsCompared: 0,
		digestMismatches: 0,
		syncsStarted: 0,
		syncsCompleted: 0,
		pushPulls: 0,
		messages: {
			received: 0,
			delivered: 0,
			lost: 0
		},
		stateChanges: {},
		rejected: {}
	};
}
function newTraffic() {
	return {
		packetsSent: 0,
		packetsReceived: 0,
		bytesSent: 0,
		bytesReceived: 0
	};
}
function countRtt({ rtt }, tookMs) {
	classify(rtt, RTT_BOUNDS_MS, tookMs);
}
function countPropagation({ propagation }, ageMs) {
	classify(propagation, PROPAGATION_BOUNDS_MS, ageMs);
}
function classify(counts, bounds, ms) {
	let at = 0;
	while (at < bounds.length && ms > bounds[at]) at++;
	counts.classes[at]++;
	counts.sumMs += ms;
}
// src/swim/gossip/propagation-meter.ts
const DEFAULT_INTERVAL_MS = 6e4;
const MAX_DIFFERENCE = 2;
var PropagationMeter = class {
	#context;
	#rotation;
	constructor(context, rotation) {
		this.#context = context;
		this.#rotation = rotation;
	}
	start() {
		const { extensions, beaconIntervalMs } = this.#context.config;
		if (extensions && beaconIntervalMs > 0) this.#schedule();
	}
	tick() {
		const { config, outbox, phase } = this.#context;
		const { beacon } = outbox;
		this.#schedule();
		const number = this.#rotation.current(config.beaconIntervalMs);
		if (phase !== "running" || !this.#rotation.isOurs(config.beaconIntervalMs) || !beacon.isNew(number)) return;
		if (this.#hasOwn()) beacon.hold(number, 0);
	}
	receive({ number, ageMs }, from) {
		const { config, counters, outbox, table } = this.#context;
		const { beacon } = outbox;
		const interval = config.beaconIntervalMs || DEFAULT_INTERVAL_MS;
		if (!beacon.isNew(number) || Math.abs(number - this.#rotation.current(interval)) > MAX_DIFFERENCE) return;
		const sender = this.#context.liveAt(from);
		if (sender === void 0 || table.identity(sender).extension === 0) return;
		const age = ageMs + table.rttMs[sender] / 2;
		countPropagation(counters, age);
		beacon.hold(number, age);
	}
	#schedule() {
		const { timers, config } = this.#context;
		timers.set(Timer.beacon, this.#rotation.nextAt(config.beaconIntervalMs));
	}
	#hasOwn() {
		const { table, self } = this.#context;
		for (let slot = 0; slot < table.slots; slot++) if (slot !== self && table.isKnown(slot) && table.isLive(slot) && table.identity(slot).extension > 0) return true;
		return false;
	}
};
// src/swim/state/source-limiter.ts
const MUTED_MS = 1e3;
var SourceLimiter = class {
	#table;
	#version;
	#most;
	#undecodablePerSecond;
	byHost = new Map();
	isEmpty = true;
	constructor(table, version, most, undecodablePerSecond) {
		this.#table = table;
		this.#version = version;
		this.#most = most;
		this.#undecodablePerSecond = undecodablePerSecond;
	}
	get size() {
		return this.byHost.size;
	}
	worst(most) {
		return [...this.byHost].map(([host, { rejected }]) => ({
			host,
			refused: rejected
		})).sort((a, b) => b.refused - a.refused).slice(0, most);
	}
	count({ host }, undecodable, now) {
		const source = this.#touch(host);
		source.rejected++;
		if (!undecodable) return;
		if (now - source.second >= 1e3) {
			source.second = now;
			source.undecodable = 0;
		}
		source.undecodable++;
		if (source.undecodable > this.#undecodablePerSecond) source.mutedUntil = now + MUTED_MS;
	}
	mutes({ host, port }, now) {
		const source = this.isEmpty ? void 0 : this.byHost.get(host);
		if (!source || source.mutedUntil <= now || this.#membersOf(host, source).has(port)) return false;
		source.rejected++;
		return true;
	}
	#touch(host) {
		this.isEmpty = false;
		const known = this.byHost.get(host);
		const never = Number.NEGATIVE_INFINITY;
		const source = known ?? {
			rejected: 0,
			undecodable: 0,
			second: never,
			mutedUntil: never,
			members: new Set(),
			membersAsOf: -1
		};
		if (known) this.byHost.delete(host);
		this.byHost.set(host, source);
		if (this.byHost.size > this.#most) for (const [oldest] of this.byHost) {
			this.byHost.delete(oldest);
			break;
		}
		return source;
	}
	#membersOf(host, source) {
		const version = this.#version();
		if (source.membersAsOf === version) return source.members;
		source.membersAsOf = version;
		source.members = memberPorts(this.#table, host);
		return source.members;
	}
};
function memberPorts(table, host) {
	const ports = new Set();
	for (let slot = 0; slot < table.slots; slot++) {
		if (!table.isKnown(slot)) continue;
		const { address } = table.identity(slot);
		if (address.host === host) ports.add(address.port);
	}
	return ports;
}
// src/swim/gossip/streams.ts
const UNKNOWN_HOSTS_SHARE = 1 / 2;
const HOST_SHARE = 1 / 4;
const FREE_BYTES = 65536;
const UNKNOWN_HOSTS_BYTES_SHARE = 1 / 2;
var Streams = class {
	#context;
	#membership;
	#messages;
	streams = new Map();
	nextId = 1;
	dialed = 0;
	heldBytes = 0;
	constructor(context, membership, messages) {
		this.#context = context;
		this.#membership = membership;
		this.#messages = messages;
	}
	get most() {
		return Math.max(this.dialed, this.streams.size - this.dialed);
	}
	ping(target, seqNo, met) {
		const { codec } = this.#context;
		return this.#dial(target.address, codec.streamPing("dialer", seqNo, target.nameBytes), { ping: {
			seqNo,
			met
		} });
	}
	drop(id) {
		const stream = this.streams.get(id);
		if (stream) this.#abort(stream, "no longer needed");
	}
	message(to, encoded, callbacks) {
		return this.#dial(to, this.#context.codec.streamUser("dialer", encoded), callbacks) !== void 0;
	}
	pushPull(to, join, done) {
		if (!this.#canDial) return false;
		const { codec, counters } = this.#context;
		this.#dial(to, codec.streamPushPull("dialer", localState(this.#context, join)), { done });
		counters.pushPulls++;
		return true;
	}
	input(input) {
		if (input.type === "accept") {
			this.#accept(input.stream, input.from);
			return;
		}
		const stream = this.streams.get(input.stream);
		if (!stream) return;
		switch (input.type) {
			case "connected":
				stream.ping?.met("accepted");
				break;
			case "data":
				this.#read(stream, input.bytes);
				break;
			case "end":
				if (stream.complete) this.#close(stream, void 0);
				else this.#abort(stream, "the stream ended too early");
				break;
			case "fail":
				this.#forget(stream, stream.complete ? void 0 : input.reason);
				if (input.refused) stream.ping?.met("refused");
		}
	}
	expire() {
		for (const stream of this.streams.values()) if (stream.deadline <= this.#context.now) this.#abort(stream, "no complete answer in time");
		else this.#context.timers.setEarlier(Timer.stream, stream.deadline);
	}
	get #canDial() {
		const { streams, limits } = this.#context.config;
		return streams && this.dialed < limits.streams;
	}
	#dial(to, request, callbacks) {
		const context = this.#context;
		if (!this.#canDial) return void 0;
		const id = this.nextId;
		this.nextId += 2;
		this.#register(id, "dialer", to, callbacks);
		context.counters.streamsOpened++;
		context.counters.streamBytesSent += request.length;
		context.outbox.push({
			type: "open",
			stream: id,
			to
		});
		context.outbox.push({
			type: "write",
			stream: id,
			bytes: request
		});
		return id;
	}
	#accept(id, from) {
		const context = this.#context;
		if (!context.config.streams || !this.#mayAccept(from)) {
			context.outbox.push({
				type: "reset",
				stream: id
			});
			context.reject("too-many", "streams", from);
			return;
		}
		if (!context.admission.allowsHost(from.host)) {
			context.outbox.push({
				type: "reset",
				stream: id
			});
			context.reject("address-not-allowed", "a stream", from);
			return;
		}
		context.counters.streamsAccepted++;
		this.#register(id, "listener", from, {});
	}
	#mayAccept(from) {
		const { streams } = this.#context.config.limits;
		const accepted = this.streams.size - this.dialed;
		if (accepted >= streams) return false;
		if (accepted >= streams * HOST_SHARE) {
			let ofHost = 0;
			for (const { role, peer } of this.streams.values()) if (role === "listener" && peer.host === from.host) ofHost++;
			if (ofHost >= streams * HOST_SHARE) return false;
		}
		return accepted < streams * UNKNOWN_HOSTS_SHARE || this.#isMemberHost(from);
	}
	#isMemberHost({ host }) {
		return memberPorts(this.#context.table, host).size > 0;
	}
	#register(id, role, peer, { done, ping, acked }) {
		const { codec, now, config, timers } = this.#context;
		const deadline = now + config.streamTimeoutMs;
		const decoder = codec.streamDecoder(role, this.#handler(id));
		this.streams.set(id, {
			id,
			role,
			peer,
			decoder,
			deadline,
			done,
			ping,
			acked,
			held: 0,
			complete: false
		});
		if (role === "dialer") this.dialed++;
		timers.setEarlier(Timer.stream, deadline);
	}
	#read(stream, bytes) {
		this.#context.counters.streamBytesReceived += bytes.length;
		try {
			stream.decoder.push(bytes);
			if (this.streams.has(stream.id)) this.#limitMemory(stream);
		} catch (error) {
			if (!(error instanceof WireError)) throw error;
			this.#context.reject(error.code, error.message, stream.peer);
			if (stream.role === "listener") this.#write(stream, this.#context.codec.streamError(stream.role, error.message));
			this.#close(stream, error.message);
		}
	}
	#limitMemory(stream) {
		if (stream.role === "dialer") return;
		const held = Math.max(0, stream.decoder.held - FREE_BYTES);
		const most = this.#context.config.limits.streamBytes;
		const all = this.heldBytes - stream.held + held;
		if (held > stream.held && (all > most || all > most * UNKNOWN_HOSTS_BYTES_SHARE && !this.#isMemberHost(stream.peer))) throw new WireError("too-many", "bytes of incomplete messages");
		this.heldBytes = all;
		stream.held = held;
	}
	#handler(id) {
		const context = this.#context;
		const current = () => this.streams.get(id);
		return {
			streamPing: (seqNo, name) => {
				const stream = current();
				if (stream?.role !== "listener") return;
				if (name.length > 0 && !sameBytes(name, context.nameBytes)) {
					this.#abort(stream, "a ping for another member");
					return;
				}
				this.#write(stream, context.codec.streamAck("listener", seqNo));
				this.#answered(stream);
			},
			streamAck: (seqNo) => {
				const stream = current();
				if (stream?.role !== "dialer") return;
				this.#close(stream, void 0);
				if (seqNo === stream.ping?.seqNo) stream.ping.met("answered");
			},
			pushPull: (remote) => {
				const stream = current();
				if (!stream) return;
				if (stream.role === "listener") this.#write(stream, context.codec.streamPushPull("listener", localState(context, remote.join)));
				const reason = mergeRemoteState(context, this.#membership, remote, stream.role === "dialer");
				if (reason !== void 0) context.reject("bad-version", reason, stream.peer);
				if (stream.role === "listener") this.#answered(stream);
				else this.#close(stream, reason);
			},
			streamUser: (body) => {
				const stream = current();
				if (!stream) return;
				context.delegate.userMessage?.(body, void 0);
				stream.complete = true;
			},
			directMessage: (message) => {
				const stream = current();
				if (stream?.role !== "listener") return;
				const ack = this.#messages.take(message);
				if (ack === void 0) {
					this.#abort(stream, "a message that was not taken");
					return;
				}
				this.#write(stream, context.codec.streamUser("listener", context.codec.directAck(ack)));
				this.#answered(stream);
			},
			directAck: (ack) => {
				const stream = current();
				if (stream?.role !== "dialer") return;
				stream.acked?.(ack);
				this.#close(stream, void 0);
			},
			streamError: (text) => {
				const stream = current();
				if (stream) this.#close(stream, `rejected by the peer: ${text}`);
			}
		};
	}
	#write(stream, bytes) {
		this.#context.counters.streamBytesSent += bytes.length;
		this.#context.outbox.push({
			type: "write",
			stream: stream.id,
			bytes
		});
	}
	#answered(stream) {
		stream.complete = true;
		this.#context.outbox.push({
			type: "end",
			stream: stream.id
		});
	}
	#close(stream, reason) {
		this.#context.outbox.push({
			type: "end",
			stream: stream.id
		});
		this.#forget(stream, reason);
	}
	#abort(stream, reason) {
		this.#context.outbox.push({
			type: "reset",
			stream: stream.id
		});
		this.#forget(stream, reason);
	}
	#forget(stream, reason) {
		if (!this.streams.delete(stream.id)) return;
		this.heldBytes -= stream.held;
		if (stream.role === "dialer") this.dialed--;
		stream.done?.(reason);
	}
};
// src/swim/state/rate-limiter.ts
var RateLimiter = class {
	#perSecond;
	second = Number.NEGATIVE_INFINITY;
	thisSecond = 0;
	constructor(perSecond) {
		this.#perSecond = perSecond;
	}
	allows(now) {
		if (now - this.second >= 1e3) {
			this.second = now;
			this.thisSecond = 0;
		}
		this.thisSecond++;
		return this.thisSecond <= this.#perSecond;
	}
};
// src/swim/probe/helper-dials.ts
const MOST_DIALS = 32;
const HAS_ANSWERED = Contact.acked | Contact.listens;
var HelperDials = class {
	#context;
	#streams;
	open = new Set();
	constructor(context, streams) {
		this.#context = context;
		this.#streams = streams;
	}
	start(slot, refused) {
		const { table, config } = this.#context;
		const contact = table.contact[slot];
		if (!config.extensions || (contact & HAS_ANSWERED) === 0 || this.open.size >= MOST_DIALS) return void 0;
		const met = (result) => {
			dial.result = result === "refused" && (contact & Contact.listens) !== 0 ? "closed" : result;
			if (result === "refused") refused();
		};
		const stream = this.#streams.ping(table.identity(slot), this.#context.nextSeqNo(), met);
		if (stream === void 0) return void 0;
		const dial = {
			stream,
			result: void 0
		};
		this.open.add(dial);
		return dial;
	}
	end(dial) {
		this.open.delete(dial);
		this.#streams.drop(dial.stream);
	}
};
// src/swim/probe/relay.ts
const NACK_AFTER = .8;
const LAST_ACK_MS = 10;
var Relays = class {
	#context;
	pending = new Map();
	rateLimiter;
	dials;
	constructor(context, streams) {
		this.#context = context;
		this.dials = new HelperDials(context, streams);
		this.rateLimiter = new RateLimiter(context.config.limits.relaysPerSecond);
	}
	get size() {
		return this.pending.size;
	}
	request(message, from) {
		const context = this.#context;
		const { table, config, now, codec } = context;
		const slot = table.find(message.node);
		const target = {
			host: ipText(message.target.view()) ?? "",
			port: message.port
		};
		if (slot === -1 || !sameAddress(table.identity(slot).address, target)) {
			context.reject("unknown-member", `asked to ping ${utf8Text(message.node.view())}`, from);
			return;
		}
		const running = message.dial ? this.#find(message.seqNo, from) : void 0;
		if (running) {
			running.dial ??= this.#dial(slot, running);
			return;
		}
		if (!this.#mayRelay()) {
			context.reject("too-many", "indirect pings", from);
			return;
		}
		const seqNo = context.nextSeqNo();
		const relay = {
			requester: replyAddress(message, from),
			from,
			requesterSeqNo: message.seqNo,
			nack: message.nack,
			answerBy: now + NACK_AFTER * config.ackTimeoutMs,
			dial: void 0
		};
		this.pending.set(seqNo, relay);
		if (message.dial) relay.dial = this.#dial(slot, relay);
		context.timers.setEarlier(Timer.relay, relay.answerBy);
		const identity = table.identity(slot);
		const packet = codec.packet();
		const digest = identity.extension > 0 ? context.digestWish : void 0;
		packet.ping(seqNo, identity.nameBytes, digest, context.sourceFor(identity));
		context.counters.pingsSent++;
		context.outbox.sendWithUpdates(identity.address, packet);
	}
	ack(message) {
		const relay = this.pending.get(message.seqNo);
		if (!relay) return false;
		this.#end(message.seqNo, relay);
		const packet = this.#context.codec.packet();
		packet.ack(relay.requesterSeqNo, void 0, void 0);
		this.#context.outbox.answer(relay.requester, relay.from, packet);
		return true;
	}
	expire() {
		const context = this.#context;
		for (const [seqNo, relay] of this.pending) {
			if (relay.answerBy > context.now) {
				context.timers.setEarlier(Timer.relay, relay.answerBy);
				continue;
			}
			this.#end(seqNo, relay);
			if (!relay.nack) continue;
			const packet = context.codec.packet();
			packet.nack(relay.requesterSeqNo, relay.dial === "none" ? "none" : relay.dial?.result);
			context.outbox.answer(relay.requester, relay.from, packet);
		}
	}
	drop() {
		for (const [seqNo, relay] of this.pending) this.#end(seqNo, relay);
		this.#context.timers.clear(Timer.relay);
	}
	#dial(slot, relay) {
		const { table, timers } = this.#context;
		const refused = () => {
			const lastAckMs = Math.max(LAST_ACK_MS, 2 * table.rttMs[slot]);
			relay.answerBy = Math.min(relay.answerBy, this.#context.now + lastAckMs);
			timers.setEarlier(Timer.relay, relay.answerBy);
		};
		return this.dials.start(slot, refused) ?? "none";
	}
	#end(seqNo, { dial }) {
		this.pending.delete(seqNo);
		if (dial && dial !== "none") this.dials.end(dial);
	}
	#find(requesterSeqNo, from) {
		for (const relay of this.pending.values()) if (relay.requesterSeqNo === requesterSeqNo && sameAddress(relay.from, from)) return relay;
	}
	#mayRelay() {
		return this.rateLimiter.allows(this.#context.now) && this.pending.size < this.#context.config.limits.relays;
	}
};
function replyAddress(message, from) {
	if (message.sourceAddr.length === 0 || message.sourcePort === 0) return from;
	const host = ipText(message.sourceAddr.view());
	return host === void 0 ? from : {
		host,
		port: message.sourcePort
	};
}
// src/swim/inbox.ts
var Inbox = class {
	#context;
	#parts;
	#from = {
		host: "",
		port: 0
	};
	#page = "none";
	#nonce = 0;
	#isPush = false;
	#pusher;
	#traffic = "gossip";
	constructor(context, parts) {
		this.#context = context;
		this.#parts = parts;
	}
	read(from, bytes) {
		const { admission, counters, codec, sourceLimiter, now } = this.#context;
		if (sourceLimiter.mutes(from, now)) {
			this.#context.ignore("muted");
			return;
		}
		if (!admission.allowsHost(from.host)) {
			this.#context.reject("address-not-allowed", "a packet", from);
			return;
		}
		this.#from = from;
		this.#traffic = "gossip";
		codec.readPacket(bytes, this);
		this.#parts.incoming.flush();
		this.#page = "none";
		const traffic = counters.traffic[this.#traffic];
		traffic.packetsReceived++;
		traffic.bytesReceived += bytes.length;
	}
	ping(message) {
		const context = this.#context;
		context.counters.pingsReceived++;
		this.#traffic = "probe";
		if (message.node.length > 0 && !message.node.equals(context.nameBytes)) {
			context.ignore("not-for-us");
			return;
		}
		const extended = message.extension > 0;
		const packet = context.codec.packet();
		packet.ack(message.seqNo, context.delegate.ackPayload?.(), extended ? context.digest : void 0);
		context.outbox.answer(replyAddress(message, this.#from), this.#from, packet, extended);
	}
	indirectPing(message) {
		this.#traffic = "probe";
		this.#parts.relays.request(message, this.#from);
	}
	ack(message) {
		const { prober, relays, joiner, livenessChecks, gracefulLeave } = this.#parts;
		this.#traffic = "probe";
		if (prober.ack(message, this.#from) || relays.ack(message) || livenessChecks.ack(message)) return;
		if (!joiner.ack(message, this.#from)) gracefulLeave.ack(message);
	}
	nack(message) {
		this.#traffic = "probe";
		this.#parts.prober.nack(message, this.#from);
	}
	alive(message) {
		if (this.#page === "unwanted") return;
		const via = this.#page === "wanted" && !(this.#isPush && this.#isOwnRecord(message)) ? "transfer" : "gossip";
		const merged = this.#parts.membership.applyAlive(message, via, this.#from);
		if (this.#page !== "wanted") return;
		const death = merged === "stale" ? this.#supersedingDeath(message) : void 0;
		this.#record(message.node, death === void 0 ? merged : "rejected");
		if (death !== void 0) this.#parts.livenessChecks.ask(message, death, this.#from, this.#nonce);
	}
	suspect(message) {
		this.#accusation(message, "suspect");
	}
	dead(message) {
		this.#accusation(message, "dead");
	}
	user(body) {
		this.#traffic = "user";
		this.#context.delegate.userMessage?.(body.copy(), this.#from);
	}
	syncRequest(message) {
		const { phase, config } = this.#context;
		this.#traffic = "sync";
		if (config.extensions && (phase === "running" || phase === "leaving")) this.#parts.antiEntropy.request(message, this.#from);
	}
	syncPage(message) {
		this.#traffic = "sync";
		this.#page = this.#parts.antiEntropy.openPage(message, this.#from) ? "wanted" : "unwanted";
		this.#isPush = message.push;
		this.#nonce = message.nonce;
		this.#pusher = message.push ? ipBytes(this.#from.host) : void 0;
	}
	syncPageEnd() {
		if (this.#page === "wanted") this.#parts.antiEntropy.closePage();
		this.#page = "none";
	}
	beacon(message) {
		if (this.#context.config.extensions) this.#parts.propagationMeter.receive(message, this.#from);
	}
	directMessage(message) {
		this.#traffic = "user";
		this.#parts.incoming.receive(message);
	}
	directAck(ack) {
		this.#traffic = "user";
		this.#parts.outgoing.ack(ack);
	}
	rejected(code, detail) {
		this.#context.reject(code, detail, this.#from);
	}
	#accusation(message, kind) {
		if (this.#page === "unwanted") return;
		const via = this.#page === "wanted" ? "transfer" : "gossip";
		const { membership } = this.#parts;
		const merged = membership[kind](message.node.view(), message.incarnation, message.from.view(), via, this.#from);
		if (this.#page !== "wanted") return;
		const isAsked = kind === "suspect" && merged === "stale" && this.#supersedingDeath(message) !== void 0;
		this.#record(message.node, isAsked ? "rejected" : merged);
	}
	#supersedingDeath({ node, incarnation }) {
		return this.#parts.membership.supersedingDeath(node.view(), incarnation);
	}
	#isOwnRecord(message) {
		const { port, addr } = message;
		if (port !== this.#from.port) return false;
		if (addr.length === 4 && this.#pusher?.length === 4) return addr.equals(this.#pusher);
		return ipText(addr.view()) === this.#from.host;
	}
	#record(name, merged) {
		const hash = xxHash32(name.bytes, 0, name.start, name.end);
		this.#parts.antiEntropy.record(this.#context.table.find(name), hash, merged);
	}
};
// src/swim/random.ts
function randomBelow(random, below) {
	return Math.floor(random.uint32() / 4294967296 * below);
}
function shuffle(random, items, length) {
	for (let i = length - 1; i > 0; i--) {
		const j = randomBelow(random, i + 1);
		const other = items[j];
		items[j] = items[i];
		items[i] = other;
	}
}
function seededRandom(seed) {
	return new Xoshiro(seed);
}
var Xoshiro = class {
	a;
	b;
	c;
	d;
	constructor(seed) {
		let mix = seed >>> 0;
		const splitmix = () => {
			mix = mix + 2654435769 | 0;
			let z = mix;
			z = Math.imul(z ^ z >>> 16, 569420461);
			z = Math.imul(z ^ z >>> 15, 1935289751);
			return z ^ z >>> 15;
		};
		this.a = splitmix();
		this.b = splitmix();
		this.c = splitmix();
		this.d = splitmix();
	}
	uint32() {
		const { a, b } = this;
		const c = this.c ^ a;
		const d = this.d ^ b;
		this.a = a ^ d;
		this.b = b ^ c;
		this.c = c ^ b << 9;
		this.d = rotate(d, 11);
		return Math.imul(rotate(Math.imul(b, 5), 7), 9) >>> 0;
	}
};
function rotate(x, k) {
	return x << k | x >>> 32 - k;
}
// src/swim/join/graceful-leave.ts
const LAST_BROADCASTS_MS = 500;
const CHECK_INTERVAL_MS = 20;
const DIRECT_RECEIVERS = 128;
var GracefulLeave = class {
	#context;
	#membership;
	commands = [];
	startedAt;
	announcement;
	constructor(context, membership) {
		this.#context = context;
		this.#membership = membership;
	}
	start(id) {
		const context = this.#context;
		this.commands.push(id);
		if (this.startedAt !== void 0) return;
		this.startedAt = context.now;
		context.outbox.emit({ type: "leaving" });
		context.delegate.leaving?.();
		context.timers.set(Timer.leave, context.now);
	}
	tick() {
		const context = this.#context;
		if (this.startedAt === void 0) return;
		if (!this.announcement) {
			if (!(context.outbox.queue.userMessages === 0 || context.now - this.startedAt >= LAST_BROADCASTS_MS || context.table.live <= 1)) {
				context.timers.set(Timer.leave, context.now + CHECK_INTERVAL_MS);
				return;
			}
			this.announcement = this.#begin(this.startedAt);
		}
		if (this.announcement.unacked.size === 0 || context.now >= this.announcement.deadline) this.#finish(this.announcement);
		else this.#announce(this.announcement);
	}
	ack(message) {
		if (!this.announcement?.unacked.delete(message.seqNo)) return false;
		if (this.announcement.unacked.size === 0) this.#context.timers.set(Timer.leave, this.#context.now);
		return true;
	}
	#begin(startedAt) {
		const context = this.#context;
		const { table } = context;
		const slots = this.#receivers();
		const unacked = new Map(slots.map((slot) => [context.nextSeqNo(), table.identity(slot)]));
		if (context.phase === "conflicted") unacked.clear();
		else this.#membership.leaveSelf();
		context.phase = "leaving";
		return {
			startedAt,
			deadline: context.now + context.config.leaveTimeoutMs,
			of: unacked.size,
			unacked
		};
	}
	#receivers() {
		const { table, self, random } = this.#context;
		const slots = [];
		for (let slot = 0; slot < table.slots; slot++) if (slot !== self && table.isKnown(slot) && table.isLive(slot)) slots.push(slot);
		shuffle(random, slots, slots.length);
		return slots.slice(0, DIRECT_RECEIVERS);
	}
	#announce(announcement) {
		const context = this.#context;
		const message = context.codec.dead(context.nameBytes, context.incarnation, context.nameBytes);
		for (const [seqNo, member] of announcement.unacked) {
			const packet = context.codec.packet();
			packet.ping(seqNo, member.nameBytes, void 0, context.sourceFor(member));
			packet.message(message);
			context.counters.pingsSent++;
			context.outbox.send(member.address, packet.finish({ crc: false }), "gossip");
		}
		context.timers.set(Timer.leave, Math.min(announcement.deadline, context.now + context.config.protocolPeriodMs));
	}
	#finish(announcement) {
		const context = this.#context;
		context.phase = "stopped";
		context.timers.clearAll();
		const result = {
			type: "leave",
			told: announcement.of - announcement.unacked.size,
			of: announcement.of,
			tookMs: context.now - announcement.startedAt
		};
		for (const id of this.commands) context.outbox.settle(id, result);
	}
};
// src/swim/join/joiner.ts
const ATTEMPT_TIMEOUT_MS = 2e3;
const ATTEMPTS_AT_ONCE = 8;
const ALONE_RETRY_MS = 200;
const ALONE_RETRY_MAX_PART = 5;
var Joiner = class {
	#context;
	#membership;
	#antiEntropy;
	#streams;
	attempts = new Map();
	commands = new Map();
	joined = false;
	aloneRetryMs = ALONE_RETRY_MS;
	aloneRetryAt = 0;
	constructor(context, membership, antiEntropy, streams) {
		this.#context = context;
		this.#membership = membership;
		this.#antiEntropy = antiEntropy;
		this.#streams = streams;
	}
	start() {
		const { now, timers } = this.#context;
		this.aloneRetryAt = now;
		timers.set(Timer.join, now);
	}
	join(id, addresses) {
		const { admission } = this.#context;
		const rejected = addresses.filter(({ host }) => !admission.allowsHost(host));
		const wanted = addresses.filter((address) => admission.allowsHost(address.host) && !this.#isSelf(address));
		const answers = rejected.map((address) => ({
			address,
			ok: false,
			reason: "not in the allow list"
		}));
		if (wanted.length === 0) {
			const own = addresses.filter((address) => !rejected.includes(address));
			for (const address of own) answers.push({
				address,
				ok: false,
				reason: "this is the node's own address"
			});
			this.#context.outbox.settle(id, {
				type: "join",
				answers
			});
			return;
		}
		this.commands.set(id, {
			pending: wanted.length,
			answers
		});
		for (const address of wanted) {
			this.#context.book.addConfigured(address);
			this.attempts.delete(formatAddress(address));
			this.#startAttempt(address, id);
		}
	}
	discovered(addresses) {
		const { admission, book, timers, now } = this.#context;
		let fresh = false;
		for (const address of addresses) if (admission.allowsHost(address.host) && !this.#isSelf(address) && book.addConfigured(address)) fresh = true;
		if (!fresh || !this.#isAlone()) return;
		this.aloneRetryMs = ALONE_RETRY_MS;
		this.aloneRetryAt = now;
		timers.setEarlier(Timer.join, now);
	}
	ack(message, from) {
		for (const attempt of this.attempts.values()) {
			if (attempt.seqNo !== message.seqNo) continue;
			attempt.answered = true;
			this.#context.book.addVerified(attempt.address);
			if (message.extension === 0 || !this.#context.config.extensions) this.#joinOverStream(attempt);
			else if (this.#context.sums.equals(message.digestA, message.digestB)) this.#end(attempt, true, "udp", "");
			else this.#transfer(attempt, from);
			return true;
		}
		return false;
	}
	tick() {
		const { now } = this.#context;
		for (const attempt of this.attempts.values()) if (attempt.deadline <= now) this.#giveUp(attempt);
		else if (attempt.nextTryAt <= now) this.#retry(attempt);
		if (this.#isAlone() && this.aloneRetryAt <= now) this.#tryBook();
		this.#schedule();
	}
	tryAddress(address) {
		if (!this.attempts.has(formatAddress(address))) this.#startAttempt(address, void 0);
	}
	tryBookIfAlone() {
		if (!this.#isAlone()) return false;
		this.#schedule();
		return true;
	}
	#isAlone() {
		return this.#context.table.live <= 1;
	}
	#isSelf(address) {
		return sameAddress(address, this.#context.selfIdentity.address);
	}
	#tryBook() {
		const { book, now, config } = this.#context;
		for (let i = 0; i < ATTEMPTS_AT_ONCE; i++) {
			const address = book.next((candidate) => !this.#isSelf(candidate) && !this.attempts.has(formatAddress(candidate)));
			if (!address) break;
			this.#startAttempt(address, void 0);
		}
		this.aloneRetryAt = now + this.aloneRetryMs;
		this.aloneRetryMs = Math.min(this.aloneRetryMs * 2, config.reconnectIntervalMs / ALONE_RETRY_MAX_PART);
	}
	#startAttempt(address, command, againInMs = 0) {
		const context = this.#context;
		const startedAt = context.now + againInMs;
		const attempt = {
			address,
			again: againInMs > 0,
			seqNo: context.nextSeqNo(),
			command,
			startedAt,
			deadline: startedAt + ATTEMPT_TIMEOUT_MS,
			nextTryAt: startedAt,
			answered: false,
			own: false,
			streamTried: false,
			reason: `no answer in ${ATTEMPT_TIMEOUT_MS / 1e3}s on udp${context.config.streams ? " or tcp" : ""}`
		};
		this.attempts.set(formatAddress(address), attempt);
		if (againInMs === 0) this.#retry(attempt);
		this.#schedule();
	}
	#retry(attempt) {
		const context = this.#context;
		if (attempt.own) this.#transfer(attempt, attempt.address);
		else {
			if (context.now > attempt.startedAt) this.#tryStream(attempt);
			const packet = context.codec.packet();
			packet.ping(attempt.seqNo, context.book.nameAt(attempt.address), context.digestWish, context.sourceFor());
			context.counters.pingsSent++;
			context.outbox.send(attempt.address, packet.finish({ crc: false }), "sync");
		}
		attempt.nextTryAt = context.now + Math.max(context.config.ackTimeoutMs, context.now - attempt.startedAt);
	}
	#transfer(attempt, peer) {
		attempt.own = true;
		if (this.#antiEntropy.busy) return;
		this.#antiEntropy.start(peer, (ok, reason) => {
			if (ok) {
				this.#end(attempt, true, "udp", "");
				if (!attempt.again && hasUserState(this.#context)) this.#streams.pushPull(peer, true);
				this.#repeat(attempt);
				return;
			}
			attempt.reason = reason;
			if (this.#context.config.streams) this.#tryStream(attempt);
		});
	}
	#repeat({ address, again }) {
		if (again || this.#antiEntropy.agreed || this.attempts.has(formatAddress(address))) return;
		const { random, config } = this.#context;
		const halfMs = config.ackTimeoutMs / 2;
		this.#startAttempt(address, void 0, halfMs + randomBelow(random, Math.max(1, halfMs)));
	}
	#joinOverStream(attempt) {
		if (this.#context.config.streams) this.#tryStream(attempt);
		else this.#end(attempt, false, "udp", "the node can transfer its state over TCP only, and streams are off");
	}
	#tryStream(attempt) {
		if (attempt.streamTried) return;
		attempt.streamTried = true;
		const { address, seqNo } = attempt;
		const nameBytes = this.#context.book.nameAt(address);
		if (nameBytes.length === 0) this.#pushPull(attempt);
		else this.#streams.ping({
			address,
			nameBytes
		}, seqNo, (result) => {
			if (result === "answered") this.#pushPull(attempt);
		});
	}
	#pushPull(attempt) {
		this.#streams.pushPull(attempt.address, true, (failure) => {
			if (failure === void 0) this.#end(attempt, true, "stream", "");
			else attempt.reason = `no answer in ${ATTEMPT_TIMEOUT_MS / 1e3}s on udp; tcp: ${failure}`;
		});
	}
	#giveUp(attempt) {
		this.#end(attempt, false, "udp", attempt.reason);
		if (!attempt.answered) this.#membership.ownName.unreachable(attempt.address);
	}
	#end(attempt, ok, via, reason) {
		const context = this.#context;
		const key = formatAddress(attempt.address);
		if (this.attempts.get(key) !== attempt) return;
		this.attempts.delete(key);
		const { address } = attempt;
		if (ok && !attempt.again) this.#hasJoined(address, via);
		if (attempt.command === void 0) return;
		const command = this.commands.get(attempt.command);
		command.answers.push(ok ? {
			address,
			ok,
			via,
			members: context.table.live
		} : {
			address,
			ok,
			reason
		});
		if (--command.pending > 0) return;
		this.commands.delete(attempt.command);
		context.outbox.settle(attempt.command, {
			type: "join",
			answers: command.answers
		});
	}
	#hasJoined(through, via) {
		const context = this.#context;
		context.book.addVerified(through);
		this.#membership.announceSelf();
		if (this.joined || this.#isAlone()) return;
		this.joined = true;
		this.aloneRetryMs = ALONE_RETRY_MS;
		context.outbox.emit({
			type: "joined",
			through,
			via,
			members: context.table.live
		});
	}
	#schedule() {
		const { timers, now } = this.#context;
		let next = this.#isAlone() ? Math.max(now, this.aloneRetryAt) : Number.POSITIVE_INFINITY;
		for (const attempt of this.attempts.values()) next = Math.min(next, attempt.deadline, attempt.nextTryAt);
		timers.set(Timer.join, next);
	}
};
// src/swim/join/reconnect.ts
const TURNS_PER_INTERVAL = 2;
const ADDRESSES_PER_TURN = 2;
var Reconnector = class {
	#context;
	#joiner;
	#antiEntropy;
	#rotation;
	constructor(context, joiner, antiEntropy, rotation) {
		this.#context = context;
		this.#joiner = joiner;
		this.#antiEntropy = antiEntropy;
		this.#rotation = rotation;
	}
	start() {
		this.#context.timers.set(Timer.reconnect, this.#rotation.nextAt(this.#turnMs));
	}
	tick() {
		this.start();
		if (this.#context.phase === "conflicted") this.#askWhoHoldsOurName();
		if (this.#joiner.tryBookIfAlone()) return;
		if (!this.#rotation.isOurs(this.#turnMs)) return;
		const { book, random } = this.#context;
		for (const address of book.pick(ADDRESSES_PER_TURN, random, this.#isAway())) this.#joiner.tryAddress(address);
	}
	get #turnMs() {
		return this.#context.config.reconnectIntervalMs / TURNS_PER_INTERVAL;
	}
	#isAway() {
		const { table, selfIdentity } = this.#context;
		const live = new Set();
		for (let slot = 0; slot < table.slots; slot++) if (table.isKnown(slot) && table.isLive(slot)) live.add(table.identity(slot).addressText);
		return (address) => !live.has(formatAddress(address)) && !sameAddress(address, selfIdentity.address);
	}
	#askWhoHoldsOurName() {
		const { table, claim } = this.#context;
		if (claim && table.live <= 1) this.#joiner.tryAddress(claim.identity.address);
		const isLive = (slot) => table.isLive(slot);
		const [own] = this.#context.randomMembers(1, (slot) => isLive(slot) && table.identity(slot).extension > 0);
		if (own !== void 0) {
			if (!this.#antiEntropy.busy) this.#antiEntropy.start(table.identity(own).address);
			return;
		}
		const [foreign] = this.#context.randomMembers(1, isLive);
		if (foreign !== void 0) this.#joiner.tryAddress(table.identity(foreign).address);
	}
};
// src/swim/members/own-name.ts
var OwnName = class {
	#context;
	#announcer;
	rival;
	constructor(context, announcer) {
		this.#context = context;
		this.#announcer = announcer;
	}
	alive(fields, incarnation, source, asked) {
		const context = this.#context;
		const ours = context.selfIdentity;
		const elsewhere = !sameAddress(ours.address, addressOf(fields));
		const order = incarnation - context.incarnation || comparePayload(fields, ours);
		if (context.phase === "leaving" || order === 0) return "known";
		if (context.phase === "conflicted") return this.#claimed(fields, incarnation);
		if (elsewhere && incarnation === context.incarnation && incarnation === context.startIncarnation) {
			this.#announcer.renewSelf(incarnation);
			return "new";
		}
		if (elsewhere && asked && this.#isForeign(fields)) {
			this.#lose(fields, incarnation);
			context.timers.setEarlier(Timer.reconnect, context.now + context.config.ackTimeoutMs);
			return "new";
		}
		if (order < 0) {
			if (elsewhere && !context.outbox.queue.hasUpdate(context.self)) this.#announcer.announceSelf();
			if (elsewhere && source) this.#heardOfRival(addressOf(fields), source);
			return "stale";
		}
		if (!elsewhere) {
			this.#announcer.refute(incarnation, ours.name);
			return "new";
		}
		this.#lose(fields, incarnation);
		return "new";
	}
	accused(incarnation, state, by) {
		if (incarnation < (this.#context.claim?.incarnation ?? 0)) return "stale";
		if (state === State.suspect) return "known";
		this.#takeBack(incarnation, by);
		return "new";
	}
	isFree() {
		const { phase, claim } = this.#context;
		if (phase === "conflicted" && claim?.identity.extension === 0) this.#takeBack(claim.incarnation, "");
	}
	#isForeign(fields) {
		const { config, identities } = this.#context;
		return config.extensions && identities.identity(fields).extension === 0;
	}
	#lose(fields, incarnation) {
		const context = this.#context;
		const { name, address: held } = context.selfIdentity;
		context.phase = "conflicted";
		this.#giveWay(fields, incarnation);
		context.outbox.queue.forget(context.self);
		context.outbox.emit({
			type: "conflict",
			name,
			held,
			claimed: addressOf(fields),
			lost: true
		});
	}
	#takeBack(accusedAt, by) {
		this.#context.phase = "running";
		this.#announcer.refute(accusedAt, by);
	}
	#claimed(fields, incarnation) {
		const { claim } = this.#context;
		const order = claim ? incarnation - claim.incarnation || comparePayload(fields, claim.identity) : 1;
		if (order < 0) return "stale";
		if (order > 0) this.#giveWay(fields, incarnation);
		return "known";
	}
	#giveWay(fields, incarnation) {
		const { codec, identities, outbox, selfIdentity, incarnation: ours } = this.#context;
		const identity = identities.identity(fields);
		this.#context.claim = {
			identity,
			incarnation
		};
		if (identity.extension === 0) return;
		const packet = codec.packet();
		packet.message(codec.alive(selfIdentity, ours));
		outbox.send(identity.address, packet.finish({ crc: false }), "gossip");
	}
	#heardOfRival(claimed, source) {
		if (!sameAddress(claimed, source) || this.rival && sameAddress(this.rival, claimed)) return;
		this.rival = claimed;
		const { outbox, selfIdentity } = this.#context;
		outbox.emit({
			type: "conflict",
			name: selfIdentity.name,
			held: selfIdentity.address,
			claimed,
			lost: false
		});
	}
	unreachable(address) {
		const context = this.#context;
		if (context.phase !== "conflicted" || context.table.live > 1) return;
		if (!context.claim || !sameAddress(context.claim.identity.address, address)) return;
		this.#takeBack(context.claim.incarnation, "");
	}
};
// src/swim/members/membership.ts
const META_BYTES_MAX = 512;
const NAME_BYTES_MAX = 255;
const HEADROOM = {
	accused: 2 ** 30,
	accusedOurselves: 1.5 * 2 ** 30,
	alive: 2 ** 31
};
var Membership = class {
	#context;
	#view;
	ownName;
	constructor(context, view) {
		this.#context = context;
		this.#view = view;
		this.ownName = new OwnName(context, this);
	}
	applyAlive(message, via, source) {
		const { table } = this.#context;
		const slot = table.find(message.node);
		if (slot !== -1 && slot !== this.#context.self) {
			const known = table.incarnation[slot];
			if (message.incarnation < table.payloadIncarnation[slot]) return "stale";
			if (message.incarnation === known && table.state(slot) === State.alive && samePayload(message, table.identity(slot))) return "known";
		}
		const fields = {
			name: message.node.view(),
			addr: message.addr.view(),
			port: message.port,
			meta: message.meta.view(),
			vsn: message.vsn.view()
		};
		return this.alive(fields, message.incarnation, via, source);
	}
	alive(fields, incarnation, via, source, asked = via === "transfer") {
		const context = this.#context;
		const slot = context.table.findName(fields.name);
		if (!this.#isPlausible(fields, incarnation, source)) return "rejected";
		if (slot === context.self) return this.ownName.alive(fields, incarnation, source, asked);
		if (slot === -1) return this.#aliveUnknown(fields, incarnation, via, source);
		const { table } = context;
		const known = table.identity(slot);
		const knownIncarnation = table.incarnation[slot];
		const payloadIncarnation = table.payloadIncarnation[slot];
		const newer = incarnation - payloadIncarnation || comparePayload(fields, known);
		if (newer < 0) return "stale";
		if (newer === 0) return context.table.isAlive(slot) ? "known" : "stale";
		const claimed = addressOf(fields);
		const contested = !sameAddress(known.address, claimed) && known.extension === 0 && table.isLive(slot);
		if (contested || incarnation === payloadIncarnation) context.outbox.emit({
			type: "conflict",
			name: known.name,
			held: known.address,
			claimed,
			lost: false
		});
		if (contested) {
			context.ignore("name-conflict");
			return "rejected";
		}
		const identity = context.identities.identity(fields);
		if (!context.table.isAlive(slot) && incarnation <= knownIncarnation) {
			this.#view.updatePayload(slot, identity, incarnation);
			return "stale";
		}
		this.#view.markAlive(slot, identity, incarnation, via);
		return "new";
	}
	suspect(name, incarnation, from, via, source) {
		return this.#accuse({
			slot: this.#context.table.findName(name),
			name,
			incarnation,
			state: State.suspect,
			from
		}, via, source);
	}
	dead(name, incarnation, from, via, source) {
		const state = sameBytes(name, from) ? State.left : State.dead;
		return this.#accuse({
			slot: this.#context.table.findName(name),
			name,
			incarnation,
			state,
			from
		}, via, source);
	}
	supersedingDeath(name, incarnation) {
		const { table, tombstones, now } = this.#context;
		const slot = table.findName(name);
		if (slot === -1) return tombstones.refusing(name, incarnation, now);
		return table.state(slot) === State.dead ? table.incarnation[slot] : void 0;
	}
	suspectByProbe(slot, why) {
		const { table, config, nameBytes, counters } = this.#context;
		const incarnation = table.incarnation[slot];
		if (table.state(slot) === State.suspect) {
			if (why.refusedBy) this.#view.hasten(slot, why.refusedBy);
			this.#view.confirm(slot, nameBytes, config.name);
		} else if (table.state(slot) === State.alive) {
			counters.accusations++;
			this.#view.suspect(slot, {
				incarnation,
				from: nameBytes,
				accuser: config.name,
				via: "gossip",
				why
			});
		}
	}
	remove(slot) {
		const { table, config } = this.#context;
		const { nameBytes: from } = table.identity(slot);
		const incarnation = table.incarnation[slot];
		this.#view.markGone(slot, State.left, {
			incarnation,
			from,
			accuser: config.name,
			via: "gossip",
			why: { code: "removed" }
		});
	}
	forget(slot) {
		if (this.#context.table.state(slot) === State.left) this.#view.forget(slot);
	}
	insertSelf(fields, incarnation) {
		const context = this.#context;
		context.startIncarnation = incarnation;
		context.self = this.#view.insert(context.identities.identity(fields), incarnation, "gossip", { code: "started" });
		context.table.seenAt[context.self] = context.now;
	}
	announceSelf() {
		const context = this.#context;
		if (context.phase === "conflicted" || context.phase === "leaving") return;
		context.outbox.queue.update(context.self, context.codec.alive(context.selfIdentity, context.incarnation));
	}
	renewSelf(above, changed) {
		const context = this.#context;
		const { table } = context;
		const previous = table.snapshot(context.self);
		const incarnation = Math.max(table.incarnation[context.self], above) + 1;
		const identity = changed ? context.identities.identity({
			...fieldsOf(context.selfIdentity),
			...changed
		}) : context.selfIdentity;
		this.#view.replace(context.self, identity, incarnation, incarnation);
		this.announceSelf();
		if (changed) context.outbox.emit({
			type: "update",
			member: table.snapshot(context.self),
			previous
		});
	}
	leaveSelf() {
		const context = this.#context;
		this.#view.setState(context.self, State.left, { code: "left" });
		context.outbox.queue.update(context.self, context.codec.dead(context.nameBytes, context.incarnation, context.nameBytes));
	}
	#isPlausible(fields, incarnation, source) {
		const { name, addr, port, meta, vsn } = fields;
		const context = this.#context;
		if (name.length === 0 || name.length > NAME_BYTES_MAX) context.reject("bad-field", `name of ${name.length} bytes`, source);
		else if (vsn.length !== 6 || vsn[0] === 0 || vsn[1] === 0 || vsn[0] > vsn[1]) context.reject("bad-version", `Vsn ${vsn.join(" ")}`, source);
		else if (addr.length !== 4 && addr.length !== 16 || port === 0) context.reject("bad-address", `address of ${addr.length} bytes, port ${port}`, source);
		else if (meta.length > META_BYTES_MAX) context.reject("bad-meta", `Meta of ${meta.length} bytes`, source);
		else if (!context.admission.allowsAddress(addr)) context.reject("address-not-allowed", `a member at ${ipText(addr)}`, source);
		else if (!context.admission.allowsName(name)) context.reject("name-not-allowed", `a member ${shownName(name)}`, source);
		else if (incarnation === 0 || this.#isTooHigh(incarnation, HEADROOM.alive)) context.reject("bad-incarnation", `alive at incarnation ${incarnation}`, source);
		else return true;
		return false;
	}
	#isTooHigh(incarnation, headroom) {
		return incarnation > this.#context.startIncarnation + headroom;
	}
	#aliveUnknown(fields, incarnation, via, source) {
		const context = this.#context;
		if (context.tombstones.refusing(fields.name, incarnation, context.now) !== void 0) return "stale";
		if (context.table.size >= context.config.limits.members && !this.#view.makeRoom()) {
			context.reject("table-full", `${context.table.size} members are known`, source);
			return "rejected";
		}
		this.#view.insert(context.identities.identity(fields), incarnation, via, { code: "heard" });
		return "new";
	}
	#accuse(verdict, via, source) {
		const context = this.#context;
		const { table } = context;
		const { slot, name, incarnation, state, from } = verdict;
		if (name.length === 0 || name.length > NAME_BYTES_MAX || from.length > NAME_BYTES_MAX) {
			context.reject("bad-field", `names of ${name.length} and ${from.length} bytes`, source);
			return "rejected";
		}
		if (this.#isTooHigh(incarnation, slot === context.self ? HEADROOM.accusedOurselves : HEADROOM.accused)) {
			context.reject("bad-incarnation", `${STATE_NAMES[state]} at incarnation ${incarnation}`, source);
			return "rejected";
		}
		if (slot === context.self) return this.#accusedOurselves(incarnation, state, from);
		const accuser = via === "transfer" ? -1 : table.findName(from);
		if (via === "gossip" && state !== State.left && (accuser === -1 || !context.table.isAlive(accuser))) {
			context.ignore("accuser-not-alive");
			return "rejected";
		}
		if (slot === -1) {
			if (state !== State.suspect) context.tombstones.add(name, incarnation, state, context.now);
			return "known";
		}
		const accuserName = accuser === -1 ? "" : table.identity(accuser).name;
		const known = table.incarnation[slot];
		const knownState = table.state(slot);
		if (state === State.suspect && incarnation === known && knownState === State.suspect) {
			if (via === "gossip") this.#view.confirm(slot, from, accuserName);
			return "known";
		}
		if (!supersedes(incarnation, state, known, knownState)) return incarnation === known && state === knownState ? "known" : "stale";
		const accused = {
			incarnation,
			from,
			accuser: accuserName,
			via,
			why: whyAccused(state, knownState, accuserName)
		};
		if (state === State.suspect) this.#view.suspect(slot, accused);
		else this.#view.markGone(slot, state, accused);
		return "new";
	}
	#accusedOurselves(incarnation, state, from) {
		const context = this.#context;
		if (context.phase === "leaving") return "stale";
		const accuser = context.table.findName(from);
		const by = accuser === -1 ? "" : context.table.identity(accuser).name;
		if (context.phase === "conflicted") return this.ownName.accused(incarnation, state, by);
		if (incarnation < context.incarnation) {
			this.announceSelf();
			return "stale";
		}
		this.refute(incarnation, by);
		return "new";
	}
	refute(accusedAt, by) {
		const context = this.#context;
		this.renewSelf(accusedAt);
		this.#view.renewAccusations();
		context.counters.refutations++;
		context.adjustHealth(1);
		context.outbox.emit({
			type: "refuted",
			by,
			incarnation: context.incarnation
		});
	}
};
function whyAccused(state, known, accuser) {
	if (state === State.left) return { code: known === State.dead ? "removed" : "left" };
	return accuser === "" ? { code: "heard" } : {
		code: "heard",
		by: accuser
	};
}
function shownName(name) {
	return JSON.stringify(utf8Text(name).slice(0, 64));
}
function samePayload(message, identity) {
	return message.port === identity.port && message.addr.equals(identity.addressBytes) && message.meta.equals(identity.meta) && message.vsn.equals(identity.vsn);
}
// src/swim/members/suspicion.ts
function confirmationsNeeded(liveMembers) {
	return liveMembers < 4 ? 0 : Math.min(2, liveMembers - 2);
}
function suspicionMinMs(config, liveMembers, foreign = false) {
	const nodeScale = Math.max(1, Math.log10(Math.max(1, liveMembers)));
	const autoMs = (periodMs) => AUTO_SUSPICION_MULT * Math.floor(nodeScale * 1e3) * periodMs / 1e3;
	const ms = config.suspicionTimeoutMs === "auto" ? autoMs(config.protocolPeriodMs) : config.suspicionTimeoutMs;
	return foreign ? Math.max(ms, autoMs(MEMBERLIST_PERIOD_MS)) : ms;
}
const AUTO_SUSPICION_MULT = 4;
const MEMBERLIST_PERIOD_MS = 1e3;
function suspicionTimeoutMs(confirmations, needed, minMs, maxMs) {
	if (needed < 1) return minMs;
	const part = Math.log(confirmations + 1) / Math.log(needed + 1);
	return Math.max(minMs, Math.floor(maxMs - part * (maxMs - minMs)));
}
var Suspicion = class {
	incarnation;
	accusers;
	startedAt;
	remindAt;
	refusedBy;
	hastenedTo = Number.POSITIVE_INFINITY;
	finalPings = 0;
	notBefore = Number.NEGATIVE_INFINITY;
	finalPingLeadMs;
	needed;
	minMs;
	maxMs;
	constructor(incarnation, accuser, now, liveMembers, config, foreign = false) {
		this.incarnation = incarnation;
		this.accusers = [accuser];
		this.startedAt = now;
		this.needed = confirmationsNeeded(liveMembers);
		this.minMs = suspicionMinMs(config, liveMembers, foreign);
		this.maxMs = this.minMs * config.suspicionMaxTimeoutMult;
		this.finalPingLeadMs = Math.min(config.ackTimeoutMs, this.minMs / (2 * FINAL_PINGS));
		this.remindAt = now + this.minMs;
	}
	setFirstAccuser(accuser) {
		if (this.accusers[0] !== "") return false;
		this.accusers[0] = accuser;
		return true;
	}
	confirm(accuser) {
		if (this.accusers.length > this.needed || this.accusers.includes(accuser)) return false;
		this.accusers.push(accuser);
		return true;
	}
	hasten(deadAt, refusedBy) {
		if (this.refusedBy) return;
		this.refusedBy = refusedBy;
		this.hastenedTo = deadAt;
	}
	unhasten() {
		this.refusedBy = void 0;
		this.hastenedTo = Number.POSITIVE_INFINITY;
	}
	delay(lateMs) {
		this.startedAt += lateMs;
		this.unhasten();
	}
	renew(now) {
		this.unhasten();
		this.startedAt = now;
		this.finalPings = 0;
		this.reminded(now);
	}
	isFinalPingDue(now) {
		return this.finalPings < FINAL_PINGS && now >= this.finalPingAt;
	}
	finalPingSent(now) {
		this.finalPings++;
		this.notBefore = now + (FINAL_PINGS - this.finalPings + 1) * this.finalPingLeadMs;
	}
	reminded(now) {
		this.remindAt = now + this.minMs;
	}
	get nextAt() {
		const ordinaryAt = this.finalPings < FINAL_PINGS ? this.finalPingAt : this.ordinaryAt;
		return Math.min(ordinaryAt, this.remindAt, this.hastenedTo);
	}
	get deadAt() {
		return Math.min(this.ordinaryAt, this.hastenedTo);
	}
	get ordinaryAt() {
		return Math.max(this.notBefore, this.timeoutAt);
	}
	get finalPingAt() {
		return this.ordinaryAt - (FINAL_PINGS - this.finalPings) * this.finalPingLeadMs;
	}
	get timeoutAt() {
		return this.startedAt + suspicionTimeoutMs(this.accusers.length - 1, this.needed, this.minMs, this.maxMs);
	}
};
const FINAL_PINGS = 2;
// src/swim/members/cut.ts
const MOST_MISSING = 8;
const MISSING_SHARE = 1 / 8;
function looksLikeCut({ table, config, now }, besides) {
	const most = Math.min(MOST_MISSING, Math.floor(table.live * MISSING_SHARE));
	const since = now - suspicionMinMs(config, table.live);
	let missing = 0;
	for (let slot = 0; slot < table.slots && missing <= most; slot++) {
		if (slot === besides || !table.isKnown(slot)) continue;
		const state = table.state(slot);
		if (state === State.suspect || state === State.dead && table.changedAt[slot] > since) missing++;
	}
	return missing > most;
}
// src/swim/members/view.ts
const SUSPECTS_ASKED = 32;
var View = class {
	#context;
	#probeOrder;
	suspicions = new Map();
	constructor(context, probeOrder) {
		this.#context = context;
		this.#probeOrder = probeOrder;
	}
	resume() {
		for (const suspicion of this.suspicions.values()) Object.setPrototypeOf(suspicion, Suspicion.prototype);
	}
	insert(identity, incarnation, via, why) {
		const context = this.#context;
		const slot = context.table.insert(identity, incarnation, State.alive, context.now);
		context.tombstones.remove(identity.nameBytes);
		context.sums.add(identity, incarnation);
		if (via === "gossip") context.outbox.queue.update(slot, context.codec.alive(identity, incarnation));
		this.#probeOrder.insert(slot);
		if (why) this.#emitState(slot, "none", why);
		return slot;
	}
	takeOver(known) {
		const { table, sums, nameBytes, now } = this.#context;
		const own = known.table.findName(nameBytes);
		table.takeOver(known.table, now);
		sums.addAll(known.sums);
		if (own !== -1) sums.remove(known.table.identity(own), known.table.incarnation[own]);
		for (let slot = 1; slot < table.slots; slot++) this.#probeOrder.insert(slot);
	}
	markAlive(slot, identity, incarnation, via) {
		const context = this.#context;
		const { table } = context;
		const state = table.state(slot);
		const previous = table.snapshot(slot);
		const before = table.identity(slot);
		this.suspicions.delete(slot);
		this.replace(slot, identity, incarnation, incarnation);
		if (via === "gossip") context.outbox.queue.update(slot, context.codec.alive(identity, incarnation));
		else context.outbox.queue.forget(slot);
		if (state !== State.alive) this.setState(slot, State.alive, { code: state === State.suspect ? "refuted" : "returned" });
		if (before !== identity && !sameIdentity(before, fieldsOf(identity))) context.outbox.emit({
			type: "update",
			member: table.snapshot(slot),
			previous
		});
	}
	updatePayload(slot, identity, payloadIncarnation) {
		const { table } = this.#context;
		const previous = table.snapshot(slot);
		const before = table.identity(slot);
		this.replace(slot, identity, table.incarnation[slot], payloadIncarnation);
		if (sameIdentity(before, fieldsOf(identity))) return;
		this.#context.outbox.emit({
			type: "update",
			member: table.snapshot(slot),
			previous
		});
	}
	suspect(slot, accused) {
		const context = this.#context;
		const { table } = context;
		const { incarnation } = accused;
		this.#raiseIncarnation(slot, incarnation);
		const live = table.live + (table.isLive(slot) ? 0 : 1);
		const foreign = context.isForeign(table.identity(slot));
		const suspicion = new Suspicion(incarnation, accused.accuser, context.now, live, context.config, foreign);
		this.suspicions.set(slot, suspicion);
		if (accused.why.code === "probe-failed" && accused.why.refusedBy) this.hasten(slot, accused.why.refusedBy);
		context.timers.setEarlier(Timer.suspicion, suspicion.nextAt);
		this.#broadcast(slot, accused, context.codec.suspect(table.identity(slot).nameBytes, incarnation, accused.from));
		this.setState(slot, State.suspect, accused.why);
	}
	confirm(slot, from, accuser) {
		const context = this.#context;
		const suspicion = this.suspicions.get(slot);
		if (suspicion?.setFirstAccuser(accuser)) {
			context.outbox.queue.update(slot, context.codec.suspect(context.table.identity(slot).nameBytes, suspicion.incarnation, from));
			return;
		}
		if (!suspicion?.confirm(accuser)) return;
		context.counters.confirmations++;
		context.timers.setEarlier(Timer.suspicion, Math.max(context.now, suspicion.nextAt));
		context.outbox.queue.update(slot, context.codec.suspect(context.table.identity(slot).nameBytes, suspicion.incarnation, from));
		context.outbox.emit({
			type: "confirmed",
			member: context.table.snapshot(slot),
			by: accuser,
			deadAt: suspicion.deadAt
		});
	}
	hasten(slot, refusedBy) {
		const { now, config, timers } = this.#context;
		const suspicion = this.suspicions.get(slot);
		if (!suspicion || looksLikeCut(this.#context, slot)) return;
		suspicion.hasten(now + config.ackTimeoutMs, refusedBy);
		timers.setEarlier(Timer.suspicion, suspicion.nextAt);
	}
	markGone(slot, state, accused) {
		const context = this.#context;
		const { table } = context;
		this.suspicions.delete(slot);
		this.#raiseIncarnation(slot, accused.incarnation);
		this.#broadcast(slot, accused, context.codec.dead(table.identity(slot).nameBytes, accused.incarnation, accused.from));
		if (state === State.dead) context.book.addVerified(table.identity(slot).address);
		else context.book.forget(table.identity(slot).address);
		this.setState(slot, state, accused.why);
	}
	expireSuspicions(remind) {
		const { now, timers, nameBytes, config } = this.#context;
		for (const [slot, suspicion] of this.suspicions) {
			if (suspicion.refusedBy && suspicion.deadAt <= now && looksLikeCut(this.#context, slot)) suspicion.unhasten();
			this.#finalPing(slot, suspicion, remind);
			if (suspicion.deadAt > now) {
				this.#remindAgain(slot, suspicion, remind);
				timers.setEarlier(Timer.suspicion, suspicion.nextAt);
				continue;
			}
			const { startedAt: suspectedAt, accusers: confirmedBy, refusedBy } = suspicion;
			this.markGone(slot, State.dead, {
				incarnation: suspicion.incarnation,
				from: nameBytes,
				accuser: config.name,
				via: "gossip",
				why: {
					code: "not-refuted",
					suspectedAt,
					confirmedBy,
					...refusedBy && { refusedBy }
				}
			});
		}
	}
	delaySuspicions(lateMs) {
		const { timers } = this.#context;
		timers.clear(Timer.suspicion);
		for (const suspicion of this.suspicions.values()) {
			suspicion.delay(lateMs);
			timers.setEarlier(Timer.suspicion, suspicion.nextAt);
		}
	}
	renewAccusations() {
		const { timers, outbox, codec, table, nameBytes, config, now } = this.#context;
		for (const [slot, suspicion] of this.suspicions) {
			if (!suspicion.accusers.includes(config.name)) continue;
			suspicion.renew(now);
			outbox.queue.update(slot, codec.suspect(table.identity(slot).nameBytes, suspicion.incarnation, nameBytes));
			timers.setEarlier(Timer.suspicion, suspicion.nextAt);
		}
	}
	deadAt(slot) {
		return this.suspicions.get(slot)?.deadAt;
	}
	reap() {
		const { table, now, config, self } = this.#context;
		if (table.size === table.live) return;
		for (let slot = 0; slot < table.slots; slot++) {
			if (slot === self || !table.isKnown(slot) || table.isLive(slot)) continue;
			if (table.changedAt[slot] + config.tombstoneMs <= now) this.forget(slot);
		}
	}
	makeRoom() {
		const { table, self } = this.#context;
		if (table.size === table.live) return false;
		let oldest = -1;
		for (let slot = 0; slot < table.slots; slot++) {
			if (slot === self || !table.isKnown(slot) || table.isLive(slot)) continue;
			if (oldest === -1 || table.changedAt[slot] < table.changedAt[oldest]) oldest = slot;
		}
		if (oldest !== -1) this.forget(oldest);
		return oldest !== -1;
	}
	replace(slot, identity, incarnation, payloadIncarnation) {
		const { table, sums, book } = this.#context;
		const live = table.isLive(slot);
		const before = table.identity(slot);
		if (live) sums.remove(before, table.incarnation[slot]);
		if (before !== identity && !sameAddress(before.address, identity.address)) book.forget(before.address);
		if (before !== identity || table.payloadIncarnation[slot] !== payloadIncarnation) table.contact[slot] = Contact.none;
		table.identities[slot] = identity;
		table.incarnation[slot] = incarnation;
		table.payloadIncarnation[slot] = payloadIncarnation;
		if (live) sums.add(identity, incarnation);
	}
	setState(slot, to, why) {
		const { table, sums, now, counters } = this.#context;
		const from = STATE_NAMES[table.state(slot)];
		const wasLive = table.isLive(slot);
		table.setState(slot, to, now);
		if (wasLive !== table.isLive(slot)) {
			if (wasLive) sums.remove(table.identity(slot), table.incarnation[slot]);
			else sums.add(table.identity(slot), table.incarnation[slot]);
		}
		if (STATE_NAMES[to] === from) return;
		const change = `${from}>${STATE_NAMES[to]}`;
		counters.stateChanges[change] = (counters.stateChanges[change] ?? 0) + 1;
		this.#emitState(slot, from, why);
	}
	#remindAgain(slot, suspicion, remind) {
		if (suspicion.remindAt > this.#context.now) return;
		suspicion.reminded(this.#context.now);
		if (this.#isUpToUs(suspicion)) remind(slot);
	}
	#finalPing(slot, suspicion, remind) {
		const { now } = this.#context;
		if (!suspicion.isFinalPingDue(now)) return;
		suspicion.finalPingSent(now);
		if (this.suspicions.size <= SUSPECTS_ASKED) remind(slot);
	}
	#isUpToUs({ accusers }) {
		const { config, table } = this.#context;
		const isThere = (name) => {
			const slot = table.findName(utf8(name));
			return slot !== -1 && this.#context.table.isAlive(slot);
		};
		return accusers.includes(config.name) || !accusers.some(isThere);
	}
	#raiseIncarnation(slot, incarnation) {
		const { table } = this.#context;
		this.replace(slot, table.identity(slot), incarnation, table.payloadIncarnation[slot]);
	}
	#broadcast(slot, { via }, encoded) {
		if (via === "gossip") this.#context.outbox.queue.update(slot, encoded);
		else this.#context.outbox.queue.forget(slot);
	}
	forget(slot) {
		const context = this.#context;
		const { table } = context;
		const member = table.snapshot(slot);
		context.tombstones.add(table.identity(slot).nameBytes, member.incarnation, table.state(slot), context.now);
		context.outbox.queue.forget(slot);
		table.remove(slot);
		context.outbox.emit({
			type: "state",
			member,
			from: member.state,
			to: "none",
			why: { code: "forgotten" }
		});
	}
	#emitState(slot, from, why) {
		const member = this.#context.table.snapshot(slot);
		const deadAt = this.deadAt(slot);
		const body = {
			type: "state",
			member,
			from,
			to: member.state,
			why
		};
		this.#context.outbox.emit(deadAt === void 0 ? body : {
			...body,
			deadAt
		});
	}
};
// src/swim/messages/heard.ts
const WINDOW = 4096;
function note(life, number) {
	const { latest, heard } = life;
	const ahead = number - latest | 0;
	if (ahead <= -4096) return "too-old";
	if (ahead >= WINDOW) heard.fill(0);
	else for (let passed = 1; passed <= ahead; passed++) forget(life, latest + passed);
	if (ahead > 0) life.latest = number;
	const [word, bit] = placeOf(number);
	if ((heard[word] & bit) !== 0) return "repeated";
	heard[word] |= bit;
	return "new";
}
function forget({ heard }, number) {
	const [word, bit] = placeOf(number);
	heard[word] &= ~bit;
}
function placeOf(number) {
	const place = (number >>> 0) % WINDOW;
	return [place >>> 5, 1 << (place & 31)];
}
var HeardMessages = class {
	lives = new Map();
	note(sender, life, number) {
		const lives = this.lives.get(sender) ?? [];
		const known = lives.find(({ id }) => id === life);
		if (known) return note(known, number);
		const begun = {
			id: life,
			latest: number - 1,
			heard: new Uint32Array(WINDOW / 32)
		};
		this.lives.set(sender, [begun, ...lives.slice(0, 1)]);
		return note(begun, number);
	}
	keep(isKnown) {
		for (const sender of this.lives.keys()) if (!isKnown(sender)) this.lives.delete(sender);
	}
};
// src/swim/messages/io.ts
const MessageKind = {
	published: 0,
	question: 1,
	answer: 2,
	delegate: 3
};
// src/swim/messages/incoming.ts
var IncomingMessages = class {
	#context;
	heard = new HeardMessages();
	acks = [];
	isOpen = true;
	constructor(context) {
		this.#context = context;
	}
	receive(message) {
		const ack = this.take(message);
		if (ack) this.acks.push({
			to: this.#context.table.findName(message.from),
			ack
		});
	}
	flush() {
		const { codec, table, outbox } = this.#context;
		while (this.acks.length > 0) {
			const [{ to }] = this.acks;
			const packet = codec.packet();
			for (let next = this.acks[0]; next?.to === to; next = this.acks[0]) {
				const encoded = codec.directAck(next.ack);
				if (encoded.length > packet.room) break;
				packet.message(encoded);
				this.acks.shift();
			}
			outbox.send(table.identity(to).address, packet.finish({ crc: false }), "user");
		}
	}
	take(message) {
		const { table, self, config, nameBytes, outbox, counters } = this.#context;
		const { kind, life, number, body } = message;
		const slot = table.findName(message.from);
		if (!config.extensions || slot === -1 || slot === self || !table.isLive(slot)) {
			this.#context.ignore("unknown-member");
			return;
		}
		if (kind === MessageKind.published && !this.isOpen) return void 0;
		const { name: from } = table.identity(slot);
		const hearing = this.heard.note(from, life, number);
		if (hearing === "too-old") return void 0;
		if (hearing === "new") {
			counters.messages.received++;
			outbox.report({
				type: "message",
				from,
				kind,
				body
			});
		}
		return {
			life,
			number,
			from: nameBytes
		};
	}
	reap() {
		this.heard.keep((name) => this.#context.table.findName(utf8(name)) !== -1);
	}
};
// src/swim/messages/lane.ts
var Lane = class {
	#most;
	#mostToOne;
	lines = new Map();
	ready = new Set();
	underWay = 0;
	constructor(most, mostToOne) {
		this.#most = most;
		this.#mostToOne = mostToOne;
	}
	add(to, item, isFirst) {
		const line = this.lines.get(to) ?? {
			to,
			waiting: [],
			underWay: 0,
			unanswered: 0
		};
		this.lines.set(to, line);
		if (isFirst) line.waiting.unshift(item);
		else line.waiting.push(item);
		this.#count(line, 0);
	}
	next() {
		if (this.underWay >= this.#most) return void 0;
		for (const line of this.ready) return line;
	}
	taken(line, isSent) {
		this.ready.delete(line);
		this.#count(line, isSent ? 1 : 0);
	}
	done(line, isAnswered) {
		line.unanswered = isAnswered ? 0 : line.unanswered + 1;
		this.#count(line, -1);
	}
	#count(line, change) {
		line.underWay += change;
		this.underWay += change;
		const isWaiting = line.waiting.length > 0;
		const most = line.unanswered < this.#mostToOne ? this.#mostToOne : 1;
		if (isWaiting && line.underWay < most) this.ready.add(line);
		else if (!isWaiting && line.underWay === 0) this.lines.delete(line.to);
	}
};
const LARGEST_BYTES = 1048576;
var Load = class {
	messages = 0;
	bytes = 0;
	get isFull() {
		return this.messages >= 1024 || this.bytes + LARGEST_BYTES > 16777216;
	}
	take(bytes) {
		if (this.messages >= 1024 || this.bytes + bytes > 16777216) return false;
		this.messages++;
		this.bytes += bytes;
		return true;
	}
	release(bytes) {
		this.messages--;
		this.bytes -= bytes;
	}
};
// src/swim/messages/outgoing.ts
const UNDERSTANDS_MESSAGES = 3;
const GIVE_UP_MS = 5e3;
const FIRST_REPEAT_MS = 200;
const LATER_REPEAT_MS = 400;
const PACKETS = 64;
const PACKETS_TO_ONE = 16;
const STREAMS = 16;
const TOGETHER = 16;
const MOST_PACKETS = 6;
const RECEIVER_BYTES = 128;
var OutgoingMessages = class {
	#context;
	#streams;
	load = new Load();
	messages = new Set();
	open = new Map();
	underWay = new Set();
	toAlive = new Lane(PACKETS, PACKETS_TO_ONE);
	toSuspects = new Lane(PACKETS, PACKETS_TO_ONE);
	overStreams = new Lane(STREAMS, 1);
	life;
	number = 0;
	constructor(context, streams) {
		this.#context = context;
		this.#streams = streams;
	}
	understands(slot) {
		const { table, self, config } = this.#context;
		if (!config.extensions || slot === -1 || slot === self || !table.isLive(slot)) return false;
		return table.identity(slot).extension >= UNDERSTANDS_MESSAGES;
	}
	tell({ id, to, kind, body }) {
		const { codec, config, outbox, random, nameBytes, now, timers } = this.#context;
		const receivers = to === void 0 ? this.#everybody() : this.#named(to);
		const of = receivers.length;
		if (of === 0) {
			outbox.report({
				type: "told",
				id,
				told: 0,
				of
			});
			return;
		}
		this.life ??= random.uint32();
		const number = this.number + 1 >>> 0;
		const encoded = codec.directMessage({
			kind,
			life: this.life,
			number,
			from: nameBytes,
			body
		});
		const heldBytes = encoded.length + of * RECEIVER_BYTES;
		const isTooLarge = encoded.length > codec.packetRoom && !config.streams;
		if (isTooLarge || !this.load.take(heldBytes)) {
			outbox.report({
				type: "refused",
				id,
				code: isTooLarge ? "too-large" : "busy"
			});
			return;
		}
		this.number = number;
		const message = {
			id,
			number,
			encoded,
			heldBytes,
			until: now + GIVE_UP_MS,
			of,
			told: 0,
			open: of
		};
		this.messages.add(message);
		for (const slot of receivers) {
			const delivery = {
				message,
				to: slot,
				tries: 0,
				parcel: void 0
			};
			this.open.set(keyOf$1(delivery), delivery);
			this.#laneOf(delivery).add(slot, delivery, false);
		}
		timers.setEarlier(Timer.message, message.until);
		this.#send();
	}
	ack(ack) {
		const delivery = this.#find(ack);
		if (!delivery) return;
		this.#context.table.streamOnly[delivery.to] = 0;
		this.#acked(delivery);
	}
	tick() {
		const { now } = this.#context;
		for (const message of this.messages) {
			if (message.until > now) break;
			this.#settle(message);
		}
		for (const parcel of this.underWay) if (parcel.repeatAt <= now) this.#land(parcel);
		this.#send();
		this.#schedule();
	}
	delay(lateMs) {
		for (const message of this.messages) message.until += lateMs;
		for (const parcel of this.underWay) parcel.repeatAt += lateMs;
	}
	stop() {
		for (const message of this.messages) this.#settle(message);
	}
	#find({ life, number, from }) {
		const to = this.#context.table.findName(from);
		return life === this.life ? this.open.get(keyOf$1({
			to,
			message: { number }
		})) : void 0;
	}
	#send() {
		const streams = this.overStreams;
		for (let line = streams.next(); line !== void 0; line = streams.next()) this.#sendOverStream(line);
		for (const lane of [this.toAlive, this.toSuspects]) for (let line = lane.next(); line !== void 0; line = lane.next()) this.#sendPacket(lane, line);
	}
	#sendPacket(lane, line) {
		const { codec, table, outbox } = this.#context;
		const packet = codec.packet();
		const deliveries = [];
		const tries = this.#first(line)?.tries ?? 0;
		for (let next = this.#first(line); next !== void 0; next = this.#first(line)) {
			if (deliveries.length >= Math.max(1, TOGETHER >> tries)) break;
			if (next.message.encoded.length > packet.room) break;
			packet.message(next.message.encoded);
			deliveries.push(next);
			line.waiting.shift();
		}
		lane.taken(line, deliveries.length > 0);
		if (deliveries.length === 0) return;
		outbox.send(table.identity(line.to).address, packet.finish({ crc: false }), "user");
		this.#repeatLater(this.#parcel(deliveries, lane, line));
	}
	#sendOverStream(line) {
		const delivery = this.#first(line);
		line.waiting.shift();
		const lane = delivery && this.#laneOf(delivery);
		this.overStreams.taken(line, lane === this.overStreams);
		if (delivery === void 0 || lane === void 0) return;
		if (lane !== this.overStreams) {
			lane.add(delivery.to, delivery, false);
			return;
		}
		const parcel = this.#parcel([delivery], lane, line);
		const { codec, outbox, table } = this.#context;
		const { address } = table.identity(line.to);
		const { encoded } = delivery.message;
		if (encoded.length <= codec.packetRoom) {
			const packet = codec.packet();
			packet.message(encoded);
			outbox.send(address, packet.finish({ crc: false }), "user");
		}
		if (!this.#streams.message(address, encoded, {
			acked: (ack) => {
				const acked = this.#find(ack);
				if (acked) this.#acked(acked);
			},
			done: () => {
				if (this.underWay.has(parcel)) this.#repeatLater(parcel);
			}
		})) this.#repeatLater(parcel);
	}
	#first({ waiting }) {
		while (waiting[0] !== void 0 && !this.#matters(waiting[0])) waiting.shift();
		return waiting[0];
	}
	#matters(delivery) {
		if (!this.open.has(keyOf$1(delivery))) return false;
		if (delivery.message.open > 0 && this.#context.table.isLive(delivery.to)) return true;
		this.#close(delivery);
		return false;
	}
	#parcel(deliveries, lane, line) {
		const parcel = {
			deliveries,
			lane,
			line,
			open: deliveries.length,
			repeatAt: Number.POSITIVE_INFINITY
		};
		for (const delivery of deliveries) delivery.parcel = parcel;
		this.underWay.add(parcel);
		return parcel;
	}
	#repeatLater(parcel) {
		const { table, timers, now } = this.#context;
		const firstMs = Math.max(FIRST_REPEAT_MS, 2 * table.rttMs[parcel.line.to]);
		parcel.repeatAt = now + (Math.min(...parcel.deliveries.map((delivery) => delivery.tries++)) === 0 ? firstMs : Math.max(firstMs, LATER_REPEAT_MS));
		timers.setEarlier(Timer.message, parcel.repeatAt);
	}
	#acked(delivery) {
		if (delivery.message.open > 0) delivery.message.told++;
		this.#close(delivery);
		this.#send();
	}
	#close(delivery) {
		const { message, parcel } = delivery;
		this.open.delete(keyOf$1(delivery));
		if (parcel && --parcel.open === 0) this.#land(parcel);
		if (message.open > 0 && --message.open === 0) this.#settle(message);
	}
	#land(parcel) {
		this.underWay.delete(parcel);
		parcel.lane.done(parcel.line, parcel.open < parcel.deliveries.length);
		for (const delivery of parcel.deliveries.toReversed()) {
			delivery.parcel = void 0;
			if (this.open.has(keyOf$1(delivery))) this.#laneOf(delivery).add(delivery.to, delivery, true);
		}
	}
	#settle(message) {
		const { id, told, of, heldBytes } = message;
		message.open = 0;
		this.messages.delete(message);
		this.load.release(heldBytes);
		const { outbox, counters } = this.#context;
		counters.messages.delivered += told;
		counters.messages.lost += of - told;
		outbox.report({
			type: "told",
			id,
			told,
			of
		});
	}
	#schedule() {
		const [next] = this.messages;
		let at = next?.until ?? Number.POSITIVE_INFINITY;
		for (const { repeatAt } of this.underWay) at = Math.min(at, repeatAt);
		this.#context.timers.set(Timer.message, at);
	}
	#laneOf({ message, to, tries }) {
		const { table, codec, config } = this.#context;
		if (message.encoded.length > codec.packetRoom || table.streamOnly[to]) return this.overStreams;
		if (!table.isAlive(to)) return this.toSuspects;
		return tries >= MOST_PACKETS && config.streams ? this.overStreams : this.toAlive;
	}
	#everybody() {
		const { table } = this.#context;
		return Array.from({ length: table.slots }, (_, slot) => slot).filter((slot) => this.understands(slot));
	}
	#named(names) {
		return names.map((name) => this.#context.table.findName(utf8(name))).filter((slot) => this.understands(slot));
	}
};
function keyOf$1({ to, message }) {
	return to * 2 ** 32 + message.number;
}
// src/swim/probe/liveness-checks.ts
const TRIES = 2;
const OPEN_MOST = 1024;
const PER_SECOND = 1e3;
var LivenessChecks = class {
	#context;
	#antiEntropy;
	open = new Map();
	rateLimiter = new RateLimiter(PER_SECOND);
	constructor(context, antiEntropy) {
		this.#context = context;
		this.#antiEntropy = antiEntropy;
	}
	ask(message, deadIncarnation, peer, nonce) {
		const context = this.#context;
		const host = ipText(message.addr.view());
		if (host === void 0 || !this.rateLimiter.allows(context.now)) return;
		const check = {
			name: message.node.copy(),
			address: {
				host,
				port: message.port
			},
			deadIncarnation,
			peer,
			nonce,
			tries: 0,
			askAgainAt: context.now
		};
		const seqNo = context.nextSeqNo();
		if (this.open.size < OPEN_MOST) {
			this.open.set(seqNo, check);
			context.timers.setEarlier(Timer.liveness, context.now + context.config.protocolPeriodMs);
		}
		this.#ping(seqNo, check);
	}
	ack(message) {
		return this.open.delete(message.seqNo);
	}
	expire() {
		const { now, timers } = this.#context;
		const silent = new Map();
		for (const [seqNo, check] of this.open) {
			const { name, deadIncarnation, peer, nonce, tries, askAgainAt } = check;
			const slot = this.#deadAt(name, deadIncarnation);
			if (askAgainAt > now && slot !== -1) continue;
			if (slot !== -1 && tries < TRIES) {
				this.#ping(seqNo, check);
				continue;
			}
			this.open.delete(seqNo);
			if (slot === -1) continue;
			const group = silent.get(nonce) ?? {
				peer,
				slots: []
			};
			group.slots.push(slot);
			silent.set(nonce, group);
		}
		for (const { askAgainAt } of this.open.values()) timers.setEarlier(Timer.liveness, askAgainAt);
		for (const [nonce, { peer, slots }] of silent) this.#antiEntropy.push(peer, nonce, slots);
	}
	drop() {
		this.open.clear();
		this.#context.timers.clear(Timer.liveness);
	}
	#ping(seqNo, check) {
		const context = this.#context;
		const { name, address, deadIncarnation } = check;
		check.tries++;
		check.askAgainAt = context.now + context.config.protocolPeriodMs;
		const packet = context.codec.packet();
		packet.ping(seqNo, name, context.digestWish);
		packet.message(context.codec.dead(name, deadIncarnation, context.nameBytes));
		context.counters.pingsSent++;
		context.outbox.send(address, packet.finish({ crc: false }), "sync");
	}
	#deadAt(name, death) {
		const { table } = this.#context;
		const slot = table.findName(name);
		return slot !== -1 && table.state(slot) === State.dead && table.incarnation[slot] === death ? slot : -1;
	}
};
// src/swim/probe/contacts.ts
const SMALL_MESH = 8;
const ACQUAINTANCES = 3;
const BUSY_MS = 20;
var Contacts = class {
	#context;
	#streams;
	#stalls;
	#isOn;
	doneAt = -1;
	constructor(context, streams, stalls) {
		const { config } = context;
		this.#context = context;
		this.#streams = streams;
		this.#stalls = stalls;
		this.#isOn = config.extensions && config.deadOnRefusal && config.streams;
	}
	introduce() {
		const { table, sums, self } = this.#context;
		if (!this.#isOn || this.doneAt === sums.version || this.#stalls.timersLateMs > BUSY_MS) return;
		this.doneAt = sums.version;
		for (const slot of this.#closest(self, -1)) if (table.isAlive(slot) && (table.contact[slot] & Contact.dialed) === 0) this.#dial(slot);
	}
	acked(slot) {
		const { contact } = this.#context.table;
		const before = contact[slot];
		if ((before & Contact.acked) !== 0) return;
		const isUnanswered = before === Contact.dialed;
		contact[slot] = isUnanswered ? Contact.acked : before | Contact.acked;
		if (isUnanswered) this.doneAt = -1;
	}
	listens(slot, target, incarnation) {
		const { table } = this.#context;
		if (table.identities[slot] === target && table.payloadIncarnation[slot] === incarnation) table.contact[slot] |= Contact.dialed | Contact.listens;
	}
	contradicted(slot) {
		const { contact } = this.#context.table;
		contact[slot] = Contact.acked | Contact.dialed;
	}
	acquaintancesOf(slot) {
		return this.#closest(slot, 1);
	}
	#dial(slot) {
		const { table } = this.#context;
		const target = table.identity(slot);
		const incarnation = table.payloadIncarnation[slot];
		if (this.#streams.ping(target, this.#context.nextSeqNo(), (result) => {
			if (result === "answered") this.listens(slot, target, incarnation);
		}) !== void 0) table.contact[slot] |= Contact.dialed;
	}
	#closest(slot, side) {
		const { table } = this.#context;
		const { nameHash } = table.identity(slot);
		const distance = (other) => (table.identity(other).nameHash - nameHash) * side >>> 0;
		const most = table.live > SMALL_MESH ? ACQUAINTANCES : SMALL_MESH;
		const closest = [];
		for (let other = 0; other < table.slots; other++) {
			if (other === slot || !table.isLive(other) || table.identity(other).extension === 0) continue;
			if (closest.length === most && distance(other) >= distance(closest[most - 1])) continue;
			closest.push(other);
			closest.sort((a, b) => distance(a) - distance(b)).splice(most);
		}
		return closest;
	}
};
// src/swim/probe/running-probe.ts
function newHelper(identity) {
	return {
		identity,
		answer: void 0,
		dialed: void 0
	};
}
function helperAt(probe, from) {
	return probe.helpers.find(({ identity }) => sameAddress(identity.address, from));
}
function sentAtOf(probe, seqNo) {
	if (probe.seqNo === seqNo) return probe.startedAt;
	return probe.repeats.find((repeat) => repeat.seqNo === seqNo)?.sentAt;
}
// src/swim/probe/refusals.ts
const WITNESS_VERSION = 2;
var Refusals = class {
	#context;
	#contacts;
	#isOn;
	constructor(context, contacts) {
		this.#context = context;
		this.#contacts = contacts;
		this.#isOn = context.config.extensions && context.config.deadOnRefusal;
	}
	askWitnesses(probe) {
		if (!this.#appliesTo(probe)) return;
		const contact = this.#contactOf(probe);
		if ((contact & Contact.dialed) === 0) this.#addAcquaintances(probe);
		else if ((contact & Contact.listens) === 0) return;
		const { codec, outbox } = this.#context;
		for (const helper of probe.helpers) {
			if (helper.identity.extension < WITNESS_VERSION) continue;
			helper.dialed = "asked";
			const packet = codec.packet();
			packet.dialRequest(probe.seqNo, probe.target);
			outbox.sendWithUpdates(helper.identity.address, packet);
		}
	}
	#addAcquaintances(probe) {
		const { table, self, verified } = this.#context;
		const more = this.#contacts.acquaintancesOf(probe.slot).filter((slot) => slot !== self && table.isAlive(slot) && verified.trusts(slot)).map((slot) => table.identity(slot)).filter(({ extension }) => extension >= WITNESS_VERSION).filter((identity) => !probe.helpers.some((helper) => helper.identity === identity));
		probe.helpers = [...probe.helpers, ...more.map(newHelper)];
		probe.nacksExpected += more.length;
	}
	refusedBy(probe) {
		const { config, table } = this.#context;
		if (!this.#appliesTo(probe) || !this.#isClosed(probe)) return void 0;
		if (table.live === 2) return [config.name];
		const witnesses = probe.helpers.filter(({ dialed }) => dialed !== void 0 && dialed !== "none");
		return witnesses.length > 0 && witnesses.every(({ dialed }) => dialed === "refused" || dialed === "closed") && probe.helpers.every(({ answer }) => answer === "nack") ? [config.name, ...witnesses.map(({ identity }) => identity.name)] : void 0;
	}
	streamAnswer(probe) {
		if (this.#isClosed(probe)) return { streamAnswer: "closed" };
		const { streamResult } = probe;
		return streamResult === "refused" || streamResult === "accepted" ? { streamAnswer: streamResult } : {};
	}
	#appliesTo({ target }) {
		return this.#isOn && target.extension > 0;
	}
	#isClosed(probe) {
		if (probe.streamResult !== "refused") return false;
		return (this.#contactOf(probe) & Contact.listens) !== 0 || probe.helpers.some(({ dialed }) => dialed === "closed");
	}
	#contactOf({ slot, target }) {
		const { table } = this.#context;
		return table.identities[slot] === target ? table.contact[slot] : Contact.none;
	}
};
// src/swim/probe/probe.ts
const PMAX_STREAM_PING = 3;
const PMAX_NACK = 4;
const STREAM_EXCHANGE_PERIODS = 5;
var Prober = class {
	#context;
	order;
	#membership;
	#antiEntropy;
	#streams;
	contacts;
	#refusals;
	streamExchangeAt = Number.NEGATIVE_INFINITY;
	probe;
	settledByHelper;
	#isKnown = (slot) => this.#context.table.isKnown(slot);
	#isOther = (slot) => slot !== this.#context.self && this.#context.table.isLive(slot);
	constructor(context, { order, membership, antiEntropy, streams, stalls }) {
		this.#context = context;
		this.order = order;
		this.#membership = membership;
		this.#antiEntropy = antiEntropy;
		this.#streams = streams;
		this.contacts = new Contacts(context, streams, stalls);
		this.#refusals = new Refusals(context, this.contacts);
	}
	get isWaiting() {
		return this.probe !== void 0;
	}
	tick() {
		if (this.probe) this.#fail(this.probe);
		this.probe = void 0;
		this.#start();
	}
	escalate() {
		const probe = this.probe;
		if (!probe) return;
		const helpersAt = probe.startedAt + this.#context.config.ackTimeoutMs;
		if (this.#isSameMember(probe)) this.#pingAgain(probe);
		if (this.#context.now < helpersAt) this.#context.timers.set(Timer.ack, helpersAt);
		else this.#askHelpers(probe);
	}
	#pingAgain(probe) {
		const repeat = {
			seqNo: this.#context.nextSeqNo(),
			sentAt: this.#context.now
		};
		probe.repeats = [...probe.repeats, repeat];
		this.#ping(probe.slot, probe.target, repeat.seqNo);
	}
	#askHelpers(probe) {
		const context = this.#context;
		probe.helpers = context.randomMembers(context.config.indirectProbes, (slot) => this.#mayHelp(slot, probe)).map((slot) => newHelper(context.table.identity(slot)));
		for (const { identity: helper } of probe.helpers) {
			const nack = helper.vsn[1] >= PMAX_NACK;
			const packet = context.codec.packet();
			packet.indirectPing(probe.seqNo, probe.target, nack, context.sourceFor(helper));
			context.outbox.sendWithUpdates(helper.address, packet);
			if (nack && this.#nackCounts(helper, probe)) probe.nacksExpected++;
		}
		if (context.config.streams && probe.target.vsn[1] >= PMAX_STREAM_PING) probe.stream = this.#streams.ping(probe.target, probe.seqNo, (result) => this.#streamMet(probe, result));
	}
	#streamMet(probe, result) {
		probe.streamResult = result;
		if (result === "answered") this.contacts.listens(probe.slot, probe.target, probe.payloadIncarnation);
		if (result !== "refused" || probe !== this.probe) return;
		this.#refusals.askWitnesses(probe);
		this.#endIfRefused(probe);
	}
	#endIfRefused(probe) {
		if (!this.#refusals.refusedBy(probe)) return;
		this.#fail(probe);
		this.probe = void 0;
		const { timers, now, config } = this.#context;
		timers.set(Timer.probe, Math.max(now, probe.startedAt + config.protocolPeriodMs));
	}
	#mayHelp(slot, probe) {
		const { verified } = this.#context;
		return slot !== probe.slot && this.#context.table.isAlive(slot) && verified.trusts(slot);
	}
	ack(message, from) {
		const probe = this.probe;
		const sentAt = probe && sentAtOf(probe, message.seqNo);
		if (!probe || sentAt === void 0) return this.#lateAck(message, from);
		this.#acked(probe, sentAt, from);
		this.#context.book.addVerified(probe.target.address, probe.target.addressText);
		this.#compareDigest(probe.target, message, from);
		return true;
	}
	#compareDigest({ name }, { extension, digestA: a, digestB: b }, from) {
		const { config, observer, sums } = this.#context;
		if (extension === 0 || !config.extensions) return;
		observer.onDigest?.(name, {
			a,
			b
		}, sums.equals(a, b));
		this.#antiEntropy.compare(from, a, b);
	}
	nack(message, from) {
		const probe = this.probe;
		if (probe?.seqNo !== message.seqNo) return;
		probe.nacks++;
		const helper = helperAt(probe, from);
		if (!helper) return;
		helper.answer = "nack";
		if (helper.dialed) helper.dialed = message.dialed ?? helper.dialed;
		this.#endIfRefused(probe);
	}
	abandon() {
		if (!this.probe) return;
		this.probe = void 0;
		this.#context.timers.clear(Timer.ack);
		this.#context.timers.set(Timer.probe, this.#context.now);
	}
	remind(slot) {
		this.#ping(slot, this.#context.table.identity(slot), this.#context.nextSeqNo());
	}
	#nackCounts(helper, probe) {
		const windowMs = probe.verdictAt - probe.startedAt;
		return helper.extension > 0 || windowMs > 2 * this.#context.config.ackTimeoutMs + NACK_ALLOWANCE_MS;
	}
	#start() {
		const context = this.#context;
		const { table, timers, config, now } = context;
		const slot = context.verified.nextToProbe() ?? this.order.next(this.#isKnown, this.#isOther);
		if (slot === void 0 || context.phase === "leaving") {
			timers.set(Timer.probe, now + config.protocolPeriodMs);
			return;
		}
		const verdictAt = now + context.awareness.scale(config.protocolPeriodMs);
		const target = table.identity(slot);
		const seqNo = context.nextSeqNo();
		this.probe = {
			seqNo,
			slot,
			target,
			payloadIncarnation: table.payloadIncarnation[slot],
			startedAt: now,
			verdictAt,
			repeats: NONE,
			helpers: NONE,
			nacksExpected: 0,
			nacks: 0,
			stream: void 0,
			streamResult: void 0
		};
		context.counters.probes++;
		timers.set(Timer.probe, verdictAt);
		const isNear = table.rttMs[slot] <= config.ackTimeoutMs / 4;
		timers.set(Timer.ack, now + (isNear ? config.ackTimeoutMs / 2 : config.ackTimeoutMs));
		this.#ping(slot, target, seqNo);
		this.contacts.introduce();
	}
	#ping(slot, target, seqNo) {
		const context = this.#context;
		const packet = context.codec.packet();
		const suspect = context.table.state(slot) === State.suspect;
		if (suspect) packet.message(context.codec.suspect(target.nameBytes, context.table.incarnation[slot], context.nameBytes));
		const digest = target.extension > 0 ? context.digestWish : void 0;
		packet.ping(seqNo, target.nameBytes, digest, context.sourceFor(target));
		context.counters.pingsSent++;
		if (suspect) context.outbox.send(target.address, packet.finish({ crc: false }), "probe");
		else context.outbox.sendWithUpdates(target.address, packet, target.extension > 0);
	}
	#acked(probe, sentAt, from) {
		const helper = sameAddress(from, probe.target.address) ? void 0 : helperAt(probe, from);
		const tookMs = this.#context.now - probe.startedAt;
		const { counters, config } = this.#context;
		const answer = helper ? "helper" : tookMs > config.ackTimeoutMs ? "late" : "direct";
		counters.probeAnswers[answer]++;
		if (helper) helper.answer = "ack";
		if (answer !== "direct") this.#emitProbe(probe, answer, answer === "late" ? this.#context.now - sentAt : void 0);
		if (helper) this.settledByHelper = probe;
		else {
			this.#noteRtt(probe, sentAt);
			this.#context.table.streamOnly[probe.slot] = 0;
			if (this.#isSameMember(probe)) this.contacts.acked(probe.slot);
		}
		this.#context.observer.onProbe?.(probe.target.name, answer, tookMs);
		this.#succeed(probe);
	}
	#lateAck({ seqNo }, from) {
		const probe = this.settledByHelper;
		const sentAt = probe && sentAtOf(probe, seqNo);
		if (!probe || sentAt === void 0) return false;
		if (sameAddress(from, probe.target.address)) {
			this.settledByHelper = void 0;
			this.#noteRtt(probe, sentAt);
		}
		return true;
	}
	#noteRtt(probe, sentAt) {
		const tookMs = this.#context.now - sentAt;
		countRtt(this.#context.counters, tookMs);
		if (this.#isSameMember(probe)) this.#context.table.rttMs[probe.slot] = tookMs;
	}
	#succeed(probe) {
		const context = this.#context;
		this.probe = void 0;
		context.timers.clear(Timer.ack);
		context.timers.set(Timer.probe, Math.max(context.now, probe.startedAt + context.config.protocolPeriodMs));
		if (this.#isSameMember(probe)) {
			context.verified.answered(probe.slot);
			context.table.seenAt[probe.slot] = context.now;
			if (probe.streamResult === "refused") this.contacts.contradicted(probe.slot);
		}
		context.adjustHealth(-1);
	}
	#fail(probe) {
		const context = this.#context;
		const answer = probe.streamResult === "answered" ? "stream" : "none";
		context.counters.probeAnswers[answer]++;
		context.observer.onProbe?.(probe.target.name, answer, 0);
		this.#emitProbe(probe, answer);
		if (answer === "stream") {
			this.#succeed(probe);
			if (this.#isSameMember(probe)) context.table.streamOnly[probe.slot] = 1;
			this.#exchangeOverStream(probe.target.address);
			return;
		}
		context.timers.clear(Timer.ack);
		context.verified.failed(probe.slot);
		if (context.verified.trusts(probe.slot)) context.adjustHealth(probe.nacksExpected > 0 ? Math.max(0, probe.nacksExpected - probe.nacks) : 1);
		if (!this.#isSameMember(probe) || context.table.payloadIncarnation[probe.slot] > probe.payloadIncarnation) return;
		const refusedBy = this.#refusals.refusedBy(probe);
		this.#membership.suspectByProbe(probe.slot, {
			code: "probe-failed",
			sentAt: probe.startedAt,
			helpers: probe.helpers.map(({ identity }) => identity.name),
			nacks: probe.nacks,
			stream: probe.stream !== void 0,
			...this.#refusals.streamAnswer(probe),
			...refusedBy && { refusedBy }
		});
		if (refusedBy) this.remind(probe.slot);
	}
	#exchangeOverStream(target) {
		const { now, config } = this.#context;
		if (now - this.streamExchangeAt < STREAM_EXCHANGE_PERIODS * config.protocolPeriodMs) return;
		this.streamExchangeAt = now;
		this.#streams.pushPull(target, false);
	}
	#emitProbe(probe, answer, rttMs) {
		const context = this.#context;
		const isStill = this.#isSameMember(probe);
		context.outbox.emit({
			type: "probe",
			member: probe.target.name,
			seqNo: probe.seqNo,
			sentAt: probe.startedAt,
			answer,
			helpers: probe.helpers.map(({ identity, answer: given }) => ({
				name: identity.name,
				answer: given
			})),
			stream: probe.stream !== void 0,
			...answer === "none" && this.#refusals.streamAnswer(probe),
			...rttMs !== void 0 && { rttMs },
			lastAckAt: isStill ? context.table.seenAt[probe.slot] : 0,
			lastRttMs: isStill && context.table.rttMs[probe.slot] || void 0
		});
	}
	#isSameMember(probe) {
		const { table } = this.#context;
		return table.isKnown(probe.slot) && table.isLive(probe.slot) && table.identity(probe.slot).name === probe.target.name;
	}
};
const NONE = [];
const NACK_ALLOWANCE_MS = 10;
// src/swim/state/address-book.ts
var AddressBook = class {
	entries = new Map();
	#most;
	cursor = 0;
	constructor(most) {
		this.#most = most;
	}
	get size() {
		return this.entries.size;
	}
	get addresses() {
		return [...this.entries.values()].map((entry) => entry.address);
	}
	addConfigured(address) {
		const key = formatAddress(address);
		const known = this.entries.get(key);
		if (!known) {
			this.#insert(key, {
				address,
				configured: true
			});
			return true;
		}
		const isWider = known.name !== void 0;
		known.configured = true;
		known.name = void 0;
		return isWider;
	}
	addRemembered(address, name) {
		const key = formatAddress(address);
		if (!this.entries.has(key)) this.#insert(key, {
			address,
			configured: false,
			name
		});
	}
	nameAt(address) {
		return this.entries.get(formatAddress(address))?.name ?? EMPTY;
	}
	addVerified(address, text = formatAddress(address)) {
		const known = this.entries.get(text);
		if (known) known.name = void 0;
		else this.#insert(text, {
			address,
			configured: false
		});
	}
	forget(address) {
		const key = formatAddress(address);
		if (this.entries.get(key)?.configured === false) this.entries.delete(key);
	}
	remove(address) {
		this.entries.delete(formatAddress(address));
	}
	next(wanted) {
		const entries = [...this.entries.values()];
		for (let i = 0; i < entries.length; i++) {
			const entry = entries[(this.cursor + i) % entries.length];
			if (wanted(entry.address)) {
				this.cursor = (this.cursor + i + 1) % entries.length;
				return entry.address;
			}
		}
	}
	pick(count, random, wanted) {
		const candidates = this.addresses.filter(wanted);
		shuffle(random, candidates, candidates.length);
		return candidates.slice(0, count);
	}
	#insert(key, entry) {
		if (this.entries.size >= this.#most) this.#evict();
		this.entries.set(key, entry);
	}
	#evict() {
		let victim;
		for (const [key, entry] of this.entries) {
			victim ??= key;
			if (!entry.configured) {
				victim = key;
				break;
			}
		}
		if (victim !== void 0) this.entries.delete(victim);
	}
};
// src/swim/state/awareness.ts
var Awareness = class {
	#max;
	score = 0;
	constructor(max) {
		this.#max = max;
	}
	apply(delta) {
		this.score = Math.min(this.#max - 1, Math.max(0, this.score + delta));
	}
	scale(durationMs) {
		return durationMs * (this.score + 1);
	}
};
// src/swim/state/beacon.ts
const SPREAD_MS = 1e4;
var Beacon = class {
	#codec;
	#clock;
	#outbox;
	held;
	constructor({ codec, clock, outbox }) {
		this.#codec = codec;
		this.#clock = clock;
		this.#outbox = outbox;
	}
	isNew(number) {
		return this.held === void 0 || number > this.held.number;
	}
	hold(number, ageMs) {
		this.held = {
			number,
			ageMs,
			at: this.#clock.now,
			transmits: 0
		};
	}
	get transmits() {
		const held = this.held;
		return held && this.#isSpreading(held) ? held.transmits : Number.POSITIVE_INFINITY;
	}
	piggyback(packet) {
		const held = this.held;
		if (!held || !this.#isSpreading(held)) return;
		const encoded = this.#codec.beacon(held.number, held.ageMs + this.#clock.now - held.at);
		if (encoded.length > packet.room) return;
		packet.message(encoded);
		held.transmits++;
	}
	#isSpreading({ transmits, at }) {
		return this.#clock.now - at < SPREAD_MS && transmits < this.#outbox.retransmitLimit;
	}
};
// src/swim/state/outbox.ts
const NO_OUTPUTS = [];
const NO_MESSAGES = [];
var Outbox = class {
	queue;
	beacon;
	#context;
	#outputs = NO_OUTPUTS;
	#messages = NO_MESSAGES;
	eventSeq = 0;
	constructor(context) {
		const { codec, config, counters } = context;
		this.#context = context;
		this.queue = new BroadcastQueue({
			userLimit: config.limits.userBroadcasts,
			largestBytes: codec.packetRoom,
			clock: context,
			counters
		});
		this.beacon = new Beacon({
			codec,
			clock: context,
			outbox: this
		});
	}
	get outputs() {
		return this.#outputs;
	}
	clear() {
		this.#outputs = NO_OUTPUTS;
		this.#messages = NO_MESSAGES;
	}
	report(output) {
		if (this.#messages === NO_MESSAGES) this.#messages = [output];
		else this.#messages.push(output);
	}
	get messages() {
		return this.#messages;
	}
	push(output) {
		if (this.#outputs === NO_OUTPUTS) this.#outputs = [output];
		else this.#outputs.push(output);
	}
	send(to, bytes, kind) {
		const traffic = this.#context.counters.traffic[kind];
		traffic.packetsSent++;
		traffic.bytesSent += bytes.length;
		this.push({
			type: "packet",
			to,
			bytes
		});
	}
	sendWithUpdates(to, packet, own = false) {
		this.piggyback(packet, own);
		this.send(to, packet.finish({ crc: false }), "probe");
	}
	answer(to, from, packet, own = false) {
		if (sameAddress(to, from)) this.sendWithUpdates(to, packet, own);
		else this.send(to, packet.finish({ crc: false }), "probe");
	}
	piggyback(packet, own) {
		const { config } = this.#context;
		if (this.queue.size > 0) this.queue.drain(packet, config.updatesPerPacket, this.retransmitLimit);
		if (own) this.beacon.piggyback(packet);
	}
	get retransmitLimit() {
		const { config, table } = this.#context;
		return retransmitLimit(config.retransmitMult, table.live);
	}
	emit(body) {
		this.eventSeq++;
		const event = Object.assign(body, {
			seq: this.eventSeq,
			at: this.#context.now
		});
		this.push({
			type: "event",
			event
		});
	}
	settle(id, result) {
		this.push({
			type: "settled",
			id,
			result
		});
	}
};
// src/swim/state/tombstones.ts
const SECOND_SEED = 2654435769;
var Tombstones = class {
	byName = new Map();
	#most;
	#keepMs;
	constructor(most, keepMs) {
		this.#most = most;
		this.#keepMs = keepMs;
	}
	get size() {
		return this.byName.size;
	}
	add(name, incarnation, state, now) {
		const key = keyOf(name);
		const known = this.byName.get(key);
		if (known && !supersedes(incarnation, state, known.incarnation, known.state)) return;
		this.byName.delete(key);
		this.byName.set(key, {
			incarnation,
			state,
			until: now + this.#keepMs
		});
		this.#prune(now);
	}
	refusing(name, incarnation, now) {
		const known = this.byName.size > 0 ? this.byName.get(keyOf(name)) : void 0;
		if (!known || known.until <= now || supersedes(incarnation, State.alive, known.incarnation, known.state)) return void 0;
		return known.incarnation;
	}
	remove(name) {
		if (this.byName.size > 0) this.byName.delete(keyOf(name));
	}
	#prune(now) {
		for (const [key, tombstone] of this.byName) {
			if (this.byName.size <= this.#most && tombstone.until > now) return;
			this.byName.delete(key);
		}
	}
};
function keyOf(name) {
	return xxHash32(name) + (xxHash32(name, SECOND_SEED) & 2097151) * 4294967296;
}
// src/swim/state/verified-members.ts
const FAILURES = 4;
const FLOODED_FACTOR = 4;
var VerifiedMembers = class {
	#table;
	answerers = [];
	at = 0;
	turn = false;
	failures = 0;
	constructor(table) {
		this.#table = table;
	}
	get isFlooded() {
		return this.failures >= FAILURES && this.answerers.length * FLOODED_FACTOR < this.#table.live;
	}
	trusts(slot) {
		return this.#hasAnswered(slot) || !this.isFlooded;
	}
	answered(slot) {
		if (this.#hasAnswered(slot)) return;
		this.answerers.push(slot);
		this.failures = Math.max(0, this.failures - 1);
	}
	failed(slot) {
		if (!this.#hasAnswered(slot)) this.failures = Math.min(8, this.failures + 1);
	}
	nextToProbe() {
		if (!this.isFlooded) return void 0;
		this.turn = !this.turn;
		return this.turn ? this.#nextAnswered() : void 0;
	}
	#nextAnswered() {
		for (let round = 0; round < 2; round++) {
			while (this.at < this.answerers.length) {
				const slot = this.answerers[this.at++];
				if (this.#hasAnswered(slot) && this.#table.isLive(slot)) return slot;
			}
			this.answerers = [...new Set(this.answerers)].filter((slot) => this.#hasAnswered(slot));
			this.at = 0;
		}
	}
	#hasAnswered(slot) {
		return this.#table.isKnown(slot) && this.#table.seenAt[slot] > 0;
	}
};
// src/swim/state/context.ts
var Context = class {
	config;
	extensionVersion;
	random;
	delegate;
	nameBytes;
	table = new MemberTable();
	verified = new VerifiedMembers(this.table);
	sums = new DigestSums();
	book;
	tombstones;
	admission;
	awareness;
	sourceLimiter;
	timers = new Timers();
	counters = newCounters();
	outbox;
	now = 0;
	phase = "new";
	claim;
	self = -1;
	startIncarnation = 0;
	#outside;
	seqNo;
	rejectionEvents = new RateLimiter(REJECTION_EVENTS_PER_SECOND);
	constructor(options) {
		this.config = options.config;
		this.extensionVersion = options.config.extensionVersion ?? 3;
		this.#outside = options;
		this.random = options.random;
		this.delegate = options.delegate;
		this.nameBytes = utf8(options.config.name);
		this.outbox = new Outbox(this);
		this.book = new AddressBook(options.config.limits.bookAddresses);
		this.tombstones = new Tombstones(options.config.limits.silentTombstones, options.config.silentTombstoneMs);
		this.admission = new Admission(options.config.allowCidrs, options.config.allowNames);
		const { sources, nonsensePerSecond } = options.config.limits;
		this.sourceLimiter = new SourceLimiter(this.table, () => this.sums.version, sources, nonsensePerSecond);
		this.awareness = new Awareness(options.config.awarenessMax);
		this.seqNo = options.random.uint32();
	}
	get codec() {
		return this.#outside.codec;
	}
	get identities() {
		return this.#outside.identities;
	}
	get observer() {
		return this.#outside.observer;
	}
	get selfIdentity() {
		return this.table.identity(this.self);
	}
	get incarnation() {
		return this.table.incarnation[this.self];
	}
	recordOf(slot) {
		if (slot === this.self && this.phase === "conflicted" && this.claim) return this.claim;
		return {
			identity: this.table.identity(slot),
			incarnation: this.table.payloadIncarnation[slot]
		};
	}
	nextSeqNo() {
		this.seqNo = this.seqNo + 1 >>> 0;
		return this.seqNo;
	}
	get digest() {
		return this.phase === "conflicted" || !this.config.extensions ? void 0 : this.sums;
	}
	get digestWish() {
		return this.digest && (this.isFirstRelease ? this.digest : "wanted");
	}
	sourceFor(receiver) {
		return this.isFirstRelease || receiver && receiver.extension > 0 ? void 0 : this.nameBytes;
	}
	isForeign({ extension }) {
		return extension === 0 && !this.isFirstRelease;
	}
	get isFirstRelease() {
		return this.extensionVersion === 1;
	}
	reject(code, detail, from) {
		this.counters.rejected[code] = (this.counters.rejected[code] ?? 0) + 1;
		if (from) this.sourceLimiter.count(from, UNDECODABLE.has(code), this.now);
		if (this.rejectionEvents.allows(this.now)) this.outbox.emit({
			type: "rejected",
			code,
			detail,
			from
		});
	}
	ignore(code) {
		this.counters.rejected[code] = (this.counters.rejected[code] ?? 0) + 1;
	}
	adjustHealth(delta) {
		const before = this.awareness.score;
		this.awareness.apply(delta);
		if (this.awareness.score !== before) this.outbox.emit({
			type: "health",
			from: before,
			to: this.awareness.score
		});
	}
	liveAt(address) {
		const { table } = this;
		for (let slot = 0; slot < table.slots; slot++) if (table.isKnown(slot) && table.isLive(slot) && sameAddress(table.identity(slot).address, address)) return slot;
	}
	randomMembers(most, wanted) {
		const { slots } = this.table;
		const fits = (slot) => slot !== this.self && this.table.isKnown(slot) && wanted(slot);
		if (slots <= FEW_SLOTS) {
			const all = Array.from({ length: slots }, (_, slot) => slot).filter(fits);
			shuffle(this.random, all, all.length);
			return all.slice(0, most);
		}
		const chosen = [];
		for (let tries = 0; tries < slots * 3 && chosen.length < most; tries++) {
			const slot = randomBelow(this.random, slots);
			if (!chosen.includes(slot) && fits(slot)) chosen.push(slot);
		}
		return chosen;
	}
};
const UNDECODABLE = new Set([
	"empty",
	"truncated",
	"bad-msgpack",
	"bad-field",
	"bad-label",
	"cannot-decrypt",
	"bad-crc",
	"bad-compression",
	"too-deep",
	"too-large",
	"unknown-type",
	"bad-sync",
	"original-longbow"
]);
const REJECTION_EVENTS_PER_SECOND = 100;
const FEW_SLOTS = 32;
// src/swim/state/probe-order.ts
var ProbeOrder = class {
	#random;
	order = new Uint32Array(16);
	length = 0;
	at = 0;
	begunWith = 0;
	constructor(random) {
		this.#random = random;
	}
	insert(slot) {
		if (this.length === this.order.length) this.#grow();
		const place = this.at + randomBelow(this.#random, this.length - this.at + 1);
		this.order.copyWithin(place + 1, place, this.length);
		this.order[place] = slot;
		this.length++;
		if (this.length >= this.begunWith * 2) this.#begin();
	}
	next(known, wanted) {
		for (let round = 0; round < 2; round++) {
			while (this.at < this.length) {
				const slot = this.order[this.at++];
				if (known(slot) && wanted(slot)) return slot;
			}
			this.#dropForgotten(known);
			this.#begin();
		}
	}
	#begin() {
		shuffle(this.#random, this.order, this.length);
		this.at = 0;
		this.begunWith = this.length;
	}
	#dropForgotten(known) {
		const kept = this.order.subarray(0, this.length).sort();
		let length = 0;
		for (let i = 0; i < kept.length; i++) {
			const slot = kept[i];
			if (known(slot) && slot !== kept[i - 1]) this.order[length++] = slot;
		}
		this.length = length;
	}
	#grow() {
		const wider = new Uint32Array(Math.ceil(this.order.length * 1.25));
		wider.set(this.order);
		this.order = wider;
	}
};
// src/swim/state/rotation.ts
var Rotation = class {
	#context;
	wallOffsetMs = 0;
	ranked = {
		version: -1,
		rank: 0
	};
	constructor(context) {
		this.#context = context;
	}
	start() {
		const { now, startIncarnation } = this.#context;
		this.wallOffsetMs = startIncarnation * 1e3 - now;
	}
	current(intervalMs) {
		return Math.floor((this.#context.now + this.wallOffsetMs) / intervalMs);
	}
	isOurs(intervalMs) {
		return this.current(intervalMs) % this.#context.table.live === this.#rank();
	}
	nextAt(intervalMs) {
		return (this.current(intervalMs) + 1) * intervalMs - this.wallOffsetMs + Math.min(50, intervalMs / 4);
	}
	#rank() {
		const { table, self, nameBytes, sums } = this.#context;
		if (this.ranked.version === sums.version) return this.ranked.rank;
		let rank = 0;
		for (let slot = 0; slot < table.slots; slot++) {
			if (slot === self || !table.isKnown(slot) || !table.isLive(slot)) continue;
			if (compareBytes(table.identity(slot).nameBytes, nameBytes) < 0) rank++;
		}
		this.ranked = {
			version: sums.version,
			rank
		};
		return rank;
	}
};
// src/swim/state/stalls.ts
const SETTLED_MS = 1e3;
const LONGEST_START_MS = 3e4;
var Stalls = class {
	#context;
	startedAt = 0;
	startedUpAt = 0;
	timersLateMs = 0;
	constructor(context) {
		this.#context = context;
	}
	start() {
		const { now, extensionVersion } = this.#context;
		this.startedAt = now;
		this.startedUpAt = now + (extensionVersion > 1 ? SETTLED_MS : 0);
	}
	notice(lastStepAt) {
		const { now, timers, config, counters, outbox } = this.#context;
		const lateMs = now - Math.max(timers.deadline, lastStepAt);
		this.timersLateMs = now - timers.deadline;
		if (lateMs <= config.protocolPeriodMs) return 0;
		if (now - lateMs < this.startedUpAt) this.startedUpAt = Math.min(now + SETTLED_MS, this.startedAt + LONGEST_START_MS);
		else {
			counters.stalls++;
			outbox.emit({
				type: "stall",
				lateMs
			});
		}
		return lateMs;
	}
};
// src/swim/memberlist.ts
const REAP_INTERVAL_MS = 1e4;
const ACK_TIMERS = [
	Timer.relay,
	Timer.ack,
	Timer.suspicion,
	Timer.join,
	Timer.sync,
	Timer.liveness,
	Timer.stream,
	Timer.leave,
	Timer.message
];
const SMALLEST_ROOM_BYTES = 550;
var Memberlist = class {
	context;
	view;
	membership;
	prober;
	relays;
	gossip;
	antiEntropy;
	livenessChecks;
	streams;
	joiner;
	rotation;
	reconnector;
	propagationMeter;
	gracefulLeave;
	incoming;
	outgoing;
	inbox;
	commands;
	#onTimer;
	stalls;
	onDigest;
	onProbe;
	constructor(options) {
		const { codec, config } = options;
		if (codec.packetRoom < SMALLEST_ROOM_BYTES) throw new RangeError(`packetBytes: ${config.packetBytes} leaves ${codec.packetRoom} bytes beside label and encryption; ${SMALLEST_ROOM_BYTES} are needed`);
		const identities = options.identities ?? new IdentityPool((meta) => codec.decodeTags(meta));
		const { random, delegate = {} } = options;
		const context = new Context({
			config,
			codec,
			random,
			delegate,
			identities,
			observer: this
		});
		const order = new ProbeOrder(random);
		this.context = context;
		this.view = new View(context, order);
		this.membership = new Membership(context, this.view);
		this.antiEntropy = new AntiEntropy(context);
		this.incoming = new IncomingMessages(context);
		this.streams = new Streams(context, this.membership, this.incoming);
		this.outgoing = new OutgoingMessages(context, this.streams);
		this.stalls = new Stalls(context);
		const { membership, antiEntropy, incoming, streams, outgoing, stalls } = this;
		this.prober = new Prober(context, {
			order,
			membership,
			antiEntropy,
			streams,
			stalls
		});
		this.rotation = new Rotation(context);
		this.joiner = new Joiner(context, membership, antiEntropy, streams);
		this.relays = new Relays(context, streams);
		this.gossip = new Gossip(context);
		this.livenessChecks = new LivenessChecks(context, antiEntropy);
		this.reconnector = new Reconnector(context, this.joiner, antiEntropy, this.rotation);
		this.propagationMeter = new PropagationMeter(context, this.rotation);
		this.gracefulLeave = new GracefulLeave(context, membership);
		const { prober, joiner, relays, livenessChecks, propagationMeter, gracefulLeave } = this;
		const parts = {
			membership,
			joiner,
			gracefulLeave,
			incoming,
			outgoing
		};
		this.commands = new Commands(context, parts);
		this.inbox = new Inbox(context, {
			...parts,
			prober,
			relays,
			antiEntropy,
			livenessChecks,
			propagationMeter
		});
		this.#onTimer = this.#timerHandlers();
	}
	step(now, input) {
		const context = this.context;
		context.outbox.clear();
		const before = context.now;
		context.now = Math.max(now, before);
		if (input.type === "start") this.#start(input);
		else if (context.phase === "stopped" || context.phase === "new") this.commands.reject(input);
		else {
			this.#noticeStall(before);
			this.#take(input);
			this.gossip.schedule();
		}
		return context.outbox.outputs;
	}
	get messages() {
		return this.context.outbox.messages;
	}
	understandsMessages(name) {
		return this.outgoing.understands(this.context.table.findName(utf8(name)));
	}
	get deadline() {
		return this.context.timers.deadline;
	}
	countsSilence(at) {
		const { timers } = this.context;
		for (const timer of ACK_TIMERS) if (timers.at(timer) <= at) return true;
		return this.prober.isWaiting && timers.at(Timer.probe) <= at;
	}
	get parts() {
		return Object.fromEntries(Object.entries(this).filter(([, part]) => typeof part === "object"));
	}
	resume() {
		this.view.resume();
		this.context.delegate.attach?.(this.commands.delegateHost(this));
	}
	get config() {
		return this.context.config;
	}
	get counters() {
		return this.context.counters;
	}
	get health() {
		return this.context.awareness.score;
	}
	get digest() {
		return this.context.sums.digest;
	}
	get sizes() {
		const { table, tombstones, book, outbox, sourceLimiter } = this.context;
		return {
			members: table.size,
			silentTombstones: tombstones.size,
			bookAddresses: book.size,
			relays: this.relays.size,
			streams: this.streams.most,
			streamBytes: this.streams.heldBytes,
			sources: sourceLimiter.size,
			userBroadcasts: outbox.queue.userMessages,
			updates: outbox.queue.updates,
			messages: this.outgoing.load.messages,
			messageBytes: this.outgoing.load.bytes
		};
	}
	refusedSources(most) {
		return this.context.sourceLimiter.worst(most);
	}
	get self() {
		return this.context.table.snapshot(this.context.self);
	}
	members() {
		const { table } = this.context;
		const members = [];
		for (let slot = 0; slot < table.slots; slot++) if (table.isKnown(slot)) members.push(table.snapshot(slot));
		return members.sort((a, b) => a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
	}
	member(name) {
		const slot = this.context.table.findName(utf8(name));
		return slot === -1 ? void 0 : this.context.table.snapshot(slot);
	}
	deadAt(name) {
		const slot = this.context.table.findName(utf8(name));
		return slot === -1 ? void 0 : this.view.deadAt(slot);
	}
	path(name) {
		const slot = this.context.table.findName(utf8(name));
		return slot !== -1 && this.context.table.streamOnly[slot] ? "stream" : "udp";
	}
	get oldestUpdateMs() {
		return this.context.outbox.queue.oldestUpdateMs;
	}
	rttMs(name) {
		const slot = this.context.table.findName(utf8(name));
		return slot === -1 ? void 0 : this.context.table.rttMs[slot] || void 0;
	}
	#start({ advertise, incarnation, known, remembered = [] }) {
		const context = this.context;
		const addr = ipBytes(advertise.host);
		if (context.phase !== "new") throw new TypeError("start: the node has already been started");
		if (!addr) throw new RangeError(`advertise: ${JSON.stringify(advertise.host)} is not an IP address`);
		if (!context.admission.allowsAddress(addr)) throw new RangeError(`advertise: ${advertise.host} is not in allowCidrs, so other members would reject this node`);
		context.phase = "running";
		this.stalls.start();
		const fields = {
			name: context.nameBytes,
			addr,
			port: advertise.port,
			meta: ownMeta(context, context.config.tags),
			vsn: Uint8Array.from(context.config.vsn)
		};
		this.membership.insertSelf(fields, incarnation);
		if (known) this.view.takeOver(known);
		for (const { name, address } of remembered) if (context.admission.allowsHost(address.host)) context.book.addRemembered(address, utf8(name));
		const soon = (withinMs) => context.now + randomBelow(context.random, Math.max(1, withinMs));
		context.timers.set(Timer.probe, soon(context.config.protocolPeriodMs));
		context.timers.set(Timer.reap, context.now + REAP_INTERVAL_MS);
		if (context.config.streams) context.timers.set(Timer.pushPull, soon(context.config.pushPullIntervalMs));
		this.rotation.start();
		this.joiner.start();
		this.reconnector.start();
		this.propagationMeter.start();
		context.delegate.attach?.(this.commands.delegateHost(this));
	}
	#noticeStall(lastStepAt) {
		const lateMs = this.stalls.notice(lastStepAt);
		if (lateMs === 0) return;
		this.prober.abandon();
		this.outgoing.delay(lateMs);
		this.view.delaySuspicions(lateMs);
		this.relays.drop();
		this.livenessChecks.drop();
	}
	#take(input) {
		switch (input.type) {
			case "packet":
				this.inbox.read(input.from, input.bytes);
				break;
			case "accept":
			case "connected":
			case "data":
			case "end":
			case "fail":
				this.streams.input(input);
				break;
			case "timeout":
				for (let due = this.#takeDue(); due !== void 0; due = this.#takeDue()) this.#onTimer[due]();
				break;
			default: this.commands.perform(input);
		}
	}
	#takeDue() {
		return this.context.timers.takeDue(this.context.now);
	}
	#pushPull() {
		const context = this.context;
		const { table, config } = context;
		context.timers.set(Timer.pushPull, context.now + pushPullIntervalMs(config.pushPullIntervalMs, table.live));
		const partner = pushPullPartner(context);
		if (partner) this.streams.pushPull(partner.address, false);
	}
	#reap() {
		this.context.timers.set(Timer.reap, this.context.now + REAP_INTERVAL_MS);
		this.view.reap();
		this.incoming.reap();
	}
	#leave() {
		this.gracefulLeave.tick();
		if (this.context.phase === "stopped") this.outgoing.stop();
	}
	#timerHandlers() {
		return {
			[Timer.relay]: () => this.relays.expire(),
			[Timer.ack]: () => this.prober.escalate(),
			[Timer.probe]: () => this.prober.tick(),
			[Timer.suspicion]: () => this.view.expireSuspicions((slot) => this.prober.remind(slot)),
			[Timer.join]: () => this.joiner.tick(),
			[Timer.sync]: () => this.antiEntropy.retry(),
			[Timer.liveness]: () => this.livenessChecks.expire(),
			[Timer.stream]: () => this.streams.expire(),
			[Timer.leave]: () => this.#leave(),
			[Timer.gossip]: () => this.gossip.tick(),
			[Timer.pushPull]: () => this.#pushPull(),
			[Timer.reconnect]: () => this.reconnector.tick(),
			[Timer.reap]: () => this.#reap(),
			[Timer.beacon]: () => this.propagationMeter.tick(),
			[Timer.message]: () => this.outgoing.tick()
		};
	}
};
// src/swim/message.ts
const MessageType = {
	ping: 0,
	indirectPing: 1,
	ack: 2,
	suspect: 3,
	alive: 4,
	dead: 5,
	pushPull: 6,
	compound: 7,
	user: 8,
	compress: 9,
	encrypt: 10,
	nack: 11,
	crc: 12,
	error: 13,
	label: 244
};
var Ping = class {
	seqNo = 0;
	node = new ByteRange();
	sourceAddr = new ByteRange();
	sourcePort = 0;
	sourceNode = new ByteRange();
	extension = 0;
	digestA = 0;
	digestB = 0;
};
var IndirectPing = class {
	seqNo = 0;
	target = new ByteRange();
	port = 0;
	node = new ByteRange();
	nack = false;
	sourceAddr = new ByteRange();
	sourcePort = 0;
	sourceNode = new ByteRange();
	dial = false;
};
var Ack = class {
	seqNo = 0;
	payload = new ByteRange();
	extension = 0;
	digestA = 0;
	digestB = 0;
};
var Nack = class {
	seqNo = 0;
	dialed;
};
var Accusation = class {
	incarnation = 0;
	node = new ByteRange();
	from = new ByteRange();
};
var Alive = class {
	incarnation = 0;
	node = new ByteRange();
	addr = new ByteRange();
	port = 0;
	meta = new ByteRange();
	vsn = new ByteRange();
};
var SyncRequest = class {
	nonce = 0;
	cursor = 0;
	sums = new Uint32Array(256);
	packetBytes = 0;
};
var BeaconMessage = class {
	number = 0;
	ageMs = 0;
};
var SyncPage = class {
	nonce = 0;
	differs = new ByteRange();
	end = false;
	push = false;
	packetBytes = 0;
};
// src/wire/label.ts
const MAX_LABEL_BYTES = 255;
const SHOWN_LABEL_BYTES = 64;
function labelBytes(label) {
	if (label === void 0 || label === "") return EMPTY;
	const bytes = utf8(label);
	if (bytes.length > MAX_LABEL_BYTES) throw new RangeError(`label: ${bytes.length} bytes of UTF-8; at most ${MAX_LABEL_BYTES} are allowed`);
	return bytes;
}
function labelHeader(label) {
	if (label.length === 0) return EMPTY;
	const header = new Uint8Array(2 + label.length);
	header[0] = MessageType.label;
	header[1] = label.length;
	header.set(label, 2);
	return header;
}
function afterLabel(bytes, start, end, expected) {
	if (start >= end || bytes[start] !== MessageType.label) {
		if (expected.length !== 0) throw new WireError("bad-label", "the label is missing");
		return start;
	}
	if (start + 2 > end) throw new WireError("bad-label", "the label header is truncated");
	const length = bytes[start + 1];
	const body = start + 2;
	if (length === 0) throw new WireError("bad-label", "the label header is empty");
	if (body + length > end) throw new WireError("bad-label", "the label header is truncated");
	if (length !== expected.length) throw otherLabel(bytes.subarray(body, body + length));
	for (let i = 0; i < length; i++) if (bytes[body + i] !== expected[i]) throw otherLabel(bytes.subarray(body, body + length));
	return body + length;
}
function otherLabel(label) {
	const shown = utf8Text(label.subarray(0, SHOWN_LABEL_BYTES));
	return new WireError("bad-label", `the label is ${JSON.stringify(shown)}${label.length > SHOWN_LABEL_BYTES ? "…" : ""}`);
}
// src/wire/limits.ts
const KIB = 1024;
const MIB = 1024 * KIB;
const WIRE_LIMITS = {
	frameBytes: 20 * MIB,
	messageBytes: 40 * MIB,
	packetMessageBytes: 64 * KIB,
	nodes: 65536,
	userStateBytes: 20 * MIB,
	userMessageBytes: 20 * MIB,
	mapBytes: 16 * KIB,
	parts: 512,
	depth: 8
};
// src/wire/msgpack-writer.ts
function fieldNames(...names) {
	return names.map((name) => {
		const bytes = utf8(name);
		if (bytes.length > 31) throw new RangeError(`field name ${name} is longer than 31 bytes`);
		return Uint8Array.of(160 | bytes.length, ...bytes);
	});
}
var MsgpackWriter = class {
	bytes;
	at = 0;
	constructor(initialBytes = 256) {
		this.bytes = new Uint8Array(initialBytes);
	}
	reset() {
		this.at = 0;
	}
	copy() {
		return new Uint8Array(this.bytes.subarray(0, this.at));
	}
	mapHeader(entries) {
		if (entries <= 15) this.byte(128 | entries);
		else this.#header16or32(222, entries);
	}
	arrayHeader(elements) {
		if (elements <= 15) this.byte(144 | elements);
		else this.#header16or32(220, elements);
	}
	str(value, start = 0, end = value.length) {
		const length = end - start;
		if (length <= 31) this.byte(160 | length);
		else this.#header16or32(218, length);
		this.raw(value, start, end);
	}
	nil() {
		this.byte(192);
	}
	bool(value) {
		this.byte(value ? 195 : 194);
	}
	uint(value) {
		if (value <= 127) this.byte(value);
		else if (value <= 255) {
			this.byte(204);
			this.byte(value);
		} else if (value <= 65535) {
			this.byte(205);
			this.uint16(value);
		} else if (value <= 4294967295) {
			this.byte(206);
			this.uint32(value);
		} else {
			this.byte(207);
			this.uint32(Math.floor(value / 4294967296));
			this.uint32(value >>> 0);
		}
	}
	float64(value) {
		this.reserve(9);
		this.byte(203);
		new DataView(this.bytes.buffer, this.bytes.byteOffset).setFloat64(this.at, value);
		this.at += 8;
	}
	raw(value, start = 0, end = value.length) {
		const length = end - start;
		this.reserve(length);
		const { bytes, at } = this;
		if (length <= 32) for (let i = 0; i < length; i++) bytes[at + i] = value[start + i];
		else bytes.set(length === value.length ? value : value.subarray(start, end), at);
		this.at = at + length;
	}
	byte(value) {
		if (this.at === this.bytes.length) this.reserve(1);
		this.bytes[this.at++] = value;
	}
	uint16(value) {
		this.reserve(2);
		this.bytes[this.at++] = value >>> 8;
		this.bytes[this.at++] = value;
	}
	uint32(value) {
		this.reserve(4);
		this.bytes[this.at++] = value >>> 24;
		this.bytes[this.at++] = value >>> 16;
		this.bytes[this.at++] = value >>> 8;
		this.bytes[this.at++] = value;
	}
	zeros(count) {
		this.reserve(count);
		this.bytes.fill(0, this.at, this.at + count);
		this.at += count;
	}
	reserve(size) {
		const needed = this.at + size;
		if (needed <= this.bytes.length) return;
		const grown = new Uint8Array(Math.max(needed, 2 * this.bytes.length));
		grown.set(this.bytes.subarray(0, this.at));
		this.bytes = grown;
	}
	#header16or32(tag16, count) {
		if (count <= 65535) {
			this.byte(tag16);
			this.uint16(count);
		} else {
			this.byte(tag16 + 1);
			this.uint32(count);
		}
	}
};
// src/wire/fields.ts
const PING$1 = fieldNames("Node", "SeqNo", "SourceAddr", "SourceNode", "SourcePort", "lb");
const INDIRECT_PING = fieldNames("Nack", "Node", "Port", "SeqNo", "SourceAddr", "SourceNode", "SourcePort", "Target", "lb");
const ACK = fieldNames("Payload", "SeqNo", "lb");
const NACK = fieldNames("SeqNo", "lb");
const ACCUSATION = fieldNames("From", "Incarnation", "Node");
const ALIVE = fieldNames("Addr", "Incarnation", "Meta", "Node", "Port", "Vsn");
const PUSH_PULL_HEADER = fieldNames("Join", "Nodes", "UserStateLen");
const PUSH_PULL_NODE = fieldNames("Addr", "Incarnation", "Meta", "Name", "Port", "State", "Vsn");
const USER_HEADER = fieldNames("UserMsgLen");
const COMPRESS = fieldNames("Algo", "Buf");
const ERROR = fieldNames("Error");
// src/wire/message-writer.ts
const [PING_NODE, PING_SEQ_NO, , PING_SOURCE_NODE, , PING_LB] = PING$1;
const [ACK_PAYLOAD, ACK_SEQ_NO, ACK_LB] = ACK;
const [NACK_SEQ_NO, NACK_LB] = NACK;
const [RELAY_NACK, RELAY_NODE, RELAY_PORT, RELAY_SEQ_NO, , RELAY_SOURCE_NODE, , RELAY_TARGET, RELAY_LB] = INDIRECT_PING;
const [FROM, INCARNATION, NODE] = ACCUSATION;
const [ALIVE_ADDR, ALIVE_INCARNATION, ALIVE_META, ALIVE_NODE, ALIVE_PORT, ALIVE_VSN] = ALIVE;
function writePing(w, seqNo, node, digest, source) {
	w.byte(MessageType.ping);
	w.mapHeader(2 + (source ? 1 : 0) + (digest ? 1 : 0));
	w.raw(PING_NODE);
	w.str(node);
	w.raw(PING_SEQ_NO);
	w.uint(seqNo);
	if (source) writeSource(w, PING_SOURCE_NODE, source);
	if (digest === "wanted") writeWish(w, PING_LB);
	else if (digest) writeExtension(w, PING_LB, digest);
}
function writeIndirectPing(w, seqNo, target, nack, source, dial) {
	w.byte(MessageType.indirectPing);
	w.mapHeader(5 + (source ? 1 : 0) + (dial ? 1 : 0));
	w.raw(RELAY_NACK);
	w.bool(nack);
	w.raw(RELAY_NODE);
	w.str(target.nameBytes);
	w.raw(RELAY_PORT);
	w.uint(target.port);
	w.raw(RELAY_SEQ_NO);
	w.uint(seqNo);
	if (source) writeSource(w, RELAY_SOURCE_NODE, source);
	w.raw(RELAY_TARGET);
	w.str(target.addressBytes);
	if (dial) writeDial(w, RELAY_LB, 0);
}
function writeSource(w, field, name) {
	w.raw(field);
	w.str(name);
}
function writeAck(w, seqNo, payload, digest) {
	w.byte(MessageType.ack);
	w.mapHeader(1 + (payload ? 1 : 0) + (digest ? 1 : 0));
	if (payload) {
		w.raw(ACK_PAYLOAD);
		w.str(payload);
	}
	w.raw(ACK_SEQ_NO);
	w.uint(seqNo);
	if (digest) writeExtension(w, ACK_LB, digest);
}
function writeNack(w, seqNo, dialed) {
	w.byte(MessageType.nack);
	w.mapHeader(dialed ? 2 : 1);
	w.raw(NACK_SEQ_NO);
	w.uint(seqNo);
	if (dialed === "closed") writeDial(w, NACK_LB, DIAL_RESULTS.indexOf("refused"), 1);
	else if (dialed) writeDial(w, NACK_LB, DIAL_RESULTS.indexOf(dialed));
}
const DIAL_RESULTS = [
	"none",
	"refused",
	"accepted",
	"answered"
];
const DIAL_VERSION = 1;
function writeDial(w, name, ...value) {
	w.raw(name);
	w.byte(160 | 1 + value.length);
	w.byte(DIAL_VERSION);
	for (const byte of value) w.byte(byte);
}
function writeAccusation(w, type, node, incarnation, from) {
	w.byte(type);
	w.mapHeader(3);
	w.raw(FROM);
	w.str(from);
	w.raw(INCARNATION);
	w.uint(incarnation);
	w.raw(NODE);
	w.str(node);
}
function writeAlive(w, identity, incarnation) {
	w.byte(MessageType.alive);
	w.mapHeader(6);
	w.raw(ALIVE_ADDR);
	w.str(identity.addressBytes);
	w.raw(ALIVE_INCARNATION);
	w.uint(incarnation);
	w.raw(ALIVE_META);
	if (identity.meta.length === 0) w.nil();
	else w.str(identity.meta);
	w.raw(ALIVE_NODE);
	w.str(identity.nameBytes);
	w.raw(ALIVE_PORT);
	w.uint(identity.port);
	w.raw(ALIVE_VSN);
	w.str(identity.vsn);
}
function writeWish(w, name) {
	w.raw(name);
	w.byte(161);
	w.byte(1);
}
function writeExtension(w, name, digest) {
	w.raw(name);
	w.byte(169);
	w.byte(1);
	w.uint32(digest.a);
	w.uint32(digest.b);
}
const SUMS = 256;
const REQUEST_BODY_BYTES = 1032;
const PAGE_BODY_HEAD_BYTES = 22;
const SYNC_REQUEST_PADDED_BYTES = 1390;
const FLAG_END = 1;
const FLAG_PUSH = 2;
function writeSyncRequest(w, nonce, cursor, sums, paddedBytes) {
	if (sums.length !== SUMS) throw new RangeError(`sums: ${sums.length} numbers are not ${SUMS}`);
	const start = w.at;
	writeMark(w, 1);
	w.uint32(nonce);
	w.uint32(cursor);
	for (let i = 0; i < SUMS; i++) w.uint32(sums[i]);
	w.zeros(Math.max(0, start + paddedBytes - w.at));
}
function writeSyncPageHead(w, nonce, flags, differs, count) {
	writeMark(w, 2);
	w.uint32(nonce);
	w.byte((flags.end ? FLAG_END : 0) | (flags.push ? FLAG_PUSH : 0));
	w.raw(differs);
	w.byte(count);
}
const BEACON_BODY_BYTES = 8;
const AGE_UNITS = 10;
const MAX_AGE = 4294967295;
function writeBeacon(w, number, ageMs) {
	writeMark(w, 3);
	w.uint32(number);
	w.uint32(Math.min(MAX_AGE, Math.round(ageMs * AGE_UNITS)));
}
function readBeacon(bytes, start, end, message) {
	if (end - start < BEACON_BODY_BYTES) throw new WireError("bad-sync", "beacon too short");
	message.number = uint32$2(bytes, start);
	message.ageMs = uint32$2(bytes, start + 4) / AGE_UNITS;
}
const DIRECT_HEAD_BYTES = 9;
function writeDirectMessage(w, message) {
	writeMark(w, 4);
	writeDirectHead(w, message);
	w.byte(message.kind);
	w.raw(message.body);
}
function writeDirectAck(w, ack) {
	writeMark(w, 5);
	writeDirectHead(w, ack);
}
function writeDirectHead(w, { life, number, from }) {
	w.uint32(life);
	w.uint32(number);
	w.byte(from.length);
	w.raw(from);
}
function readDirectMessage(bytes, start, end) {
	const head = readDirectAck(bytes, start, end);
	const at = start + DIRECT_HEAD_BYTES + head.from.length;
	const kind = bytes[at];
	if (at >= end || !isMessageKind(kind)) throw new WireError("bad-sync", `message of kind ${at < end ? kind : "none"}`);
	return {
		...head,
		kind,
		body: new Uint8Array(bytes.subarray(at + 1, end))
	};
}
function readDirectAck(bytes, start, end) {
	const name = start + DIRECT_HEAD_BYTES;
	const nameEnd = name + (name <= end ? bytes[name - 1] : 0);
	if (nameEnd > end || name > end) throw new WireError("bad-sync", "message too short");
	return {
		life: uint32$2(bytes, start),
		number: uint32$2(bytes, start + 4),
		from: new Uint8Array(bytes.subarray(name, nameEnd))
	};
}
function isMessageKind(kind) {
	return kind !== void 0 && kind <= MessageKind.delegate;
}
function writeMark(w, kind) {
	w.byte(MessageType.user);
	w.byte(254);
	w.byte(kind);
}
function readSyncRequest(bytes, start, end, message) {
	if (end - start < REQUEST_BODY_BYTES) throw new WireError("bad-sync", "request too short");
	message.nonce = uint32$2(bytes, start);
	message.cursor = uint32$2(bytes, start + 4);
	for (let i = 0, at = start + 8; i < SUMS; i++, at += 4) message.sums[i] = uint32$2(bytes, at);
}
function readSyncPageHead(bytes, start, end, message) {
	const table = start + PAGE_BODY_HEAD_BYTES;
	if (end < table) throw new WireError("bad-sync", "page without a head");
	const count = bytes[table - 1];
	if (count > 127) throw new WireError("bad-sync", `page of ${count} records`);
	let length = table + 2 * count;
	if (end < length) throw new WireError("bad-sync", "page with a truncated table");
	for (let i = 0; i < count; i++) length += bytes[table + 2 * i] << 8 | bytes[table + 2 * i + 1];
	if (end < length) throw new WireError("bad-sync", "page with a truncated body");
	const flags = bytes[start + 4];
	message.nonce = uint32$2(bytes, start);
	message.end = (flags & FLAG_END) !== 0;
	message.push = (flags & FLAG_PUSH) !== 0;
	message.differs.set(bytes, start + 5, start + 5 + 16);
	return table;
}
function uint32$2(bytes, at) {
	return (bytes[at] << 24 | bytes[at + 1] << 16 | bytes[at + 2] << 8 | bytes[at + 3]) >>> 0;
}
// src/wire/lzw.ts
const CLEAR = 256;
const END = 257;
const FIRST_WIDTH = 9;
const LAST_WIDTH = 12;
const MAX_CODE = 4095;
const slots = new Uint16Array(8192);
const keys = new Uint32Array(4096);
const entryStart = new Uint32Array(4096);
const entryLength = new Uint16Array(4096);
function compress(input) {
	const bits = new BitWriter(input.length);
	slots.fill(0);
	bits.write(CLEAR);
	if (input.length === 0) {
		bits.write(END);
		return bits.finish();
	}
	let code = input[0];
	for (let i = 1; i < input.length; i++) {
		const byte = input[i];
		const key = code << 8 | byte;
		let slot = Math.imul(key, 2654435761) >>> 19;
		let known = slots[slot];
		while (known !== 0 && keys[known] !== key) {
			slot = slot + 1 & slots.length - 1;
			known = slots[slot];
		}
		if (known !== 0) {
			code = known;
			continue;
		}
		bits.writeData(code);
		code = byte;
		if (bits.last === END) slots.fill(0);
		else {
			slots[slot] = bits.last;
			keys[bits.last] = key;
		}
	}
	bits.writeData(code);
	bits.write(END);
	return bits.finish();
}
var BitWriter = class {
	last = END;
	#width = FIRST_WIDTH;
	#held = 0;
	#heldBits = 0;
	#length = 0;
	#output;
	constructor(inputBytes) {
		const codes = inputBytes + Math.ceil(inputBytes / 3e3) + 3;
		this.#output = new Uint8Array(Math.ceil(codes * LAST_WIDTH / 8));
	}
	write(code) {
		this.#held |= code << this.#heldBits;
		this.#heldBits += this.#width;
		while (this.#heldBits >= 8) {
			this.#output[this.#length++] = this.#held;
			this.#held >>>= 8;
			this.#heldBits -= 8;
		}
	}
	writeData(code) {
		this.write(code);
		this.last++;
		if (this.last === 1 << this.#width) this.#width++;
		if (this.last === MAX_CODE) {
			this.write(CLEAR);
			this.last = END;
			this.#width = FIRST_WIDTH;
		}
	}
	finish() {
		if (this.#heldBits > 0) this.#output[this.#length++] = this.#held;
		return this.#output.subarray(0, this.#length);
	}
};
function decompress(input, maxBytes) {
	let output = new Uint8Array(Math.min(maxBytes, 64 + input.length * 4));
	let length = 0;
	let width = FIRST_WIDTH;
	let last = END;
	let previousStart = 0;
	let previousLength = 0;
	let held = 0;
	let heldBits = 0;
	let position = 0;
	for (;;) {
		while (heldBits < width) {
			if (position === input.length) throw new WireError("bad-compression", "LZW: the end code is missing");
			held |= input[position++] << heldBits;
			heldBits += 8;
		}
		const code = held & (1 << width) - 1;
		held >>>= width;
		heldBits -= width;
		if (code === END) return output.subarray(0, length);
		if (code === CLEAR) {
			width = FIRST_WIDTH;
			last = END;
			previousLength = 0;
			continue;
		}
		if (code > last) throw new WireError("bad-compression", "LZW: invalid code");
		if (previousLength > 0) {
			entryStart[last] = previousStart;
			entryLength[last] = previousLength + 1;
		}
		const size = code < CLEAR ? 1 : entryLength[code];
		if (length + size > output.length) output = grown(output, length + size, maxBytes);
		if (code < CLEAR) output[length] = code;
		else copyForward(output, entryStart[code], length, size);
		previousStart = length;
		previousLength = size;
		length += size;
		last++;
		if (last === 1 << width) {
			if (width < LAST_WIDTH) width++;
			else {
				last = MAX_CODE;
				previousLength = 0;
			}
		}
	}
}
function copyForward(bytes, from, to, length) {
	for (let i = 0; i < length; i++) bytes[to + i] = bytes[from + i];
}
function grown(output, needed, maxBytes) {
	if (needed > maxBytes) throw new WireError("too-large", `LZW: more than ${maxBytes} bytes`);
	const larger = new Uint8Array(Math.min(maxBytes, Math.max(needed, output.length * 2)));
	larger.set(output);
	return larger;
}
// src/wire/msgpack-reader.ts
var MsgpackReader = class {
	bytes = new Uint8Array(0);
	at = 0;
	end = 0;
	reset(bytes, start = 0, end = bytes.length) {
		this.bytes = bytes;
		this.at = start;
		this.end = end;
	}
	get done() {
		return this.at >= this.end;
	}
	mapHeader() {
		const tag = this.byte();
		if (tag >= 128 && tag <= 143) return tag & 15;
		if (tag === 222) return this.bigEndian(2);
		if (tag === 223) return this.bigEndian(4);
		if (tag === 192) return 0;
		throw unexpected("a map", tag);
	}
	arrayHeader() {
		const tag = this.byte();
		if (tag >= 144 && tag <= 159) return tag & 15;
		if (tag === 220) return this.bigEndian(2);
		if (tag === 221) return this.bigEndian(4);
		if (tag === 192) return 0;
		throw unexpected("an array", tag);
	}
	key(names, hint) {
		const count = names.length;
		for (let tried = 0, index = hint < count ? hint : 0; tried < count; tried++) {
			if (this.#startsWith(names[index])) {
				this.at += names[index].length;
				return index;
			}
			index = index + 1 < count ? index + 1 : 0;
		}
		return this.#otherKey(names);
	}
	field(packed, hint) {
		const length = packed.match(hint, this.bytes, this.at, this.end);
		if (length === 0) return this.key(packed.names, hint);
		this.at += length;
		return hint;
	}
	uint() {
		const tag = this.byte();
		if (tag <= 127) return tag;
		switch (tag) {
			case 192: return 0;
			case 204: return this.byte();
			case 205: return this.bigEndian(2);
			case 206: return this.bigEndian(4);
			case 207: return this.#uint64();
			case 208: return positive(this.bigEndian(1), 128);
			case 209: return positive(this.bigEndian(2), 32768);
			case 210: return positive(this.bigEndian(4), 2147483648);
			case 211: return this.#uint64();
		}
		throw unexpected("a non-negative integer", tag);
	}
	uint32() {
		const value = this.uint();
		if (value > 4294967295) throw new WireError("bad-field", `${value} does not fit 32 bits`);
		return value;
	}
	uint16() {
		const value = this.uint();
		if (value > 65535) throw new WireError("bad-field", `${value} does not fit 16 bits`);
		return value;
	}
	bool() {
		const tag = this.byte();
		if (tag === 195 || tag === 1) return true;
		if (tag === 194 || tag === 0 || tag === 192) return false;
		throw unexpected("a bool", tag);
	}
	float64() {
		const tag = this.byte();
		if (tag === 192) return 0;
		if (tag !== 203 && tag !== 202) throw unexpected("a float", tag);
		const size = tag === 203 ? 8 : 4;
		const at = this.#take(size);
		const view = new DataView(this.bytes.buffer, this.bytes.byteOffset + at, size);
		return size === 8 ? view.getFloat64(0) : view.getFloat32(0);
	}
	range(into) {
		const at = this.at;
		if (at < this.end) {
			const tag = this.bytes[at];
			const next = at + 1 + (tag & 31);
			if ((tag & 224) === 160 && next <= this.end) {
				this.at = next;
				into.set(this.bytes, at + 1, next);
				return;
			}
		}
		this.#longRange(into);
	}
	#longRange(into) {
		const length = this.#stringLength();
		const start = this.#take(length);
		into.set(this.bytes, start, start + length);
	}
	view() {
		const length = this.#stringLength();
		const start = this.#take(length);
		return this.bytes.subarray(start, start + length);
	}
	skip() {
		for (let left = 1; left > 0; left--) {
			const tag = this.byte();
			if (tag <= 127 || tag >= 224) continue;
			if (tag <= 143) left += 2 * (tag & 15);
			else if (tag <= 159) left += tag & 15;
			else if (tag <= 191) this.#take(tag & 31);
			else left += this.#skipTagged(tag);
		}
	}
	byte() {
		if (this.at >= this.end) throw truncated();
		return this.bytes[this.at++];
	}
	bigEndian(size) {
		const at = this.#take(size);
		const bytes = this.bytes;
		if (size === 1) return bytes[at];
		const high = bytes[at] << 8 | bytes[at + 1];
		if (size === 2) return high;
		return (high << 16 | bytes[at + 2] << 8 | bytes[at + 3]) >>> 0;
	}
	#take(size) {
		const at = this.at;
		if (size > this.end - at) throw truncated();
		this.at = at + size;
		return at;
	}
	#startsWith(name) {
		const { bytes, at } = this;
		const length = name.length;
		if (length > this.end - at) return false;
		for (let i = 0; i < length; i++) if (bytes[at + i] !== name[i]) return false;
		return true;
	}
	#otherKey(names) {
		const key = this.view();
		return names.findIndex((name) => name.length === key.length + 1 && key.every((byte, i) => byte === name[i + 1]));
	}
	#stringLength() {
		const tag = this.byte();
		if (tag >= 160 && tag <= 191) return tag & 31;
		switch (tag) {
			case 192: return 0;
			case 196:
			case 217: return this.byte();
			case 197:
			case 218: return this.bigEndian(2);
			case 198:
			case 219: return this.bigEndian(4);
		}
		throw unexpected("a byte string", tag);
	}
	#uint64() {
		const high = this.bigEndian(4);
		const low = this.bigEndian(4);
		if (high > 2097151) throw new WireError("bad-field", "integer negative or above 2^53 - 1");
		return high * 4294967296 + low;
	}
	#skipTagged(tag) {
		if (tag === 220 || tag === 221) return this.bigEndian(tag === 220 ? 2 : 4);
		if (tag === 222 || tag === 223) return 2 * this.bigEndian(tag === 222 ? 2 : 4);
		if (tag === 193) throw new WireError("bad-msgpack", "tag c1 is not used in msgpack");
		const lengthSize = LENGTH_SIZE[tag - 192];
		const length = lengthSize === 0 ? 0 : this.bigEndian(lengthSize);
		this.#take(length + PAYLOAD_SIZE[tag - 192]);
		return 0;
	}
};
const LENGTH_SIZE = [
	0,
	0,
	0,
	0,
	1,
	2,
	4,
	1,
	2,
	4,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	1,
	2,
	4
];
const PAYLOAD_SIZE = [
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	1,
	1,
	1,
	4,
	8,
	1,
	2,
	4,
	8,
	1,
	2,
	4,
	8,
	2,
	3,
	5,
	9,
	17,
	0,
	0,
	0
];
function positive(value, signBit) {
	if (value >= signBit) throw new WireError("bad-field", "negative integer");
	return value;
}
function truncated() {
	return new WireError("truncated", "the bytes end inside a value");
}
function unexpected(wanted, tag) {
	return new WireError(tag === 193 ? "bad-msgpack" : "bad-field", `tag ${tag.toString(16)} is not ${wanted}`);
}
// src/wire/compression.ts
const LZW = 0;
const reader$1 = new MsgpackReader();
function wrapCompressed(message) {
	const compressed = compress(message);
	const writer = new MsgpackWriter(compressed.length + 20);
	writer.byte(MessageType.compress);
	writer.mapHeader(2);
	writer.raw(COMPRESS[0]);
	writer.uint(LZW);
	writer.raw(COMPRESS[1]);
	writer.str(compressed);
	return writer.copy();
}
function unwrapCompressed(wrapper, maxBytes) {
	let algorithm = LZW;
	let compressed;
	reader$1.reset(wrapper);
	let field = -1;
	for (let left = reader$1.mapHeader(); left > 0; left--) {
		field = reader$1.key(COMPRESS, field + 1);
		if (field === 0) algorithm = reader$1.uint();
		else if (field === 1) compressed = reader$1.view();
		else reader$1.skip();
	}
	if (algorithm !== LZW) throw new WireError("bad-compression", `unknown compression algorithm ${algorithm}`);
	if (compressed === void 0) throw new WireError("bad-compression", "the compressed bytes are missing");
	const message = decompress(compressed, maxBytes);
	if (message.length === 0) throw new WireError("empty", "nothing was compressed");
	return message;
}
// src/wire/crc32.ts
const POLYNOMIAL = 3988292384;
const TABLE = buildTable();
function buildTable() {
	const table = new Int32Array(1024);
	for (let byte = 0; byte < 256; byte++) {
		let crc = byte;
		for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? crc >>> 1 ^ POLYNOMIAL : crc >>> 1;
		table[byte] = crc;
	}
	for (let i = 256; i < 1024; i++) {
		const shorter = table[i - 256];
		table[i] = shorter >>> 8 ^ table[shorter & 255];
	}
	return table;
}
function crc32(bytes, start = 0, end = bytes.length) {
	let crc = -1;
	let i = start;
	for (; i + 4 <= end; i += 4) {
		crc ^= bytes[i] | bytes[i + 1] << 8 | bytes[i + 2] << 16 | bytes[i + 3] << 24;
		crc = TABLE[768 + (crc & 255)] ^ TABLE[512 + (crc >>> 8 & 255)] ^ TABLE[256 + (crc >>> 16 & 255)] ^ TABLE[crc >>> 24];
	}
	for (; i < end; i++) crc = crc >>> 8 ^ TABLE[(crc ^ bytes[i]) & 255];
	return ~crc >>> 0;
}
// src/wire/packed-names.ts
const WORDS = 3;
const SHORTEST = 4;
const LONGEST = 12;
const NEVER = 2147483647;
var PackedNames = class {
	names;
	#lengths;
	#words;
	constructor(names) {
		this.names = names;
		this.#lengths = Int32Array.from(names, ({ length }) => length < SHORTEST || length > LONGEST ? NEVER : length);
		this.#words = Int32Array.from(names.flatMap((name) => [
			word(name, 0),
			word(name, name.length - 4),
			name.length > 8 ? word(name, 4) : 0
		]));
	}
	match(index, bytes, at, end) {
		if (index >= this.#lengths.length) return 0;
		const length = this.#lengths[index];
		if (length > end - at) return 0;
		const words = this.#words;
		const first = WORDS * index;
		return word(bytes, at) === words[first] && word(bytes, at + length - 4) === words[first + 1] && (length <= 8 || word(bytes, at + 4) === words[first + 2]) ? length : 0;
	}
};
function word(bytes, at) {
	return bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24;
}
// src/wire/message-reader.ts
const packedPing = new PackedNames(PING$1);
const packedIndirectPing = new PackedNames(INDIRECT_PING);
const packedAck = new PackedNames(ACK);
const packedAccusation = new PackedNames(ACCUSATION);
const packedAlive = new PackedNames(ALIVE);
var MessageReader = class {
	ping = new Ping();
	indirectPing = new IndirectPing();
	ack = new Ack();
	nack = new Nack();
	accusation = new Accusation();
	alive = new Alive();
	#extension = new ByteRange();
	#reader = new MsgpackReader();
	readPing(bytes, start, end) {
		const r = this.#reader;
		const message = this.ping;
		message.seqNo = 0;
		empty(message.node);
		empty(message.sourceAddr);
		message.sourcePort = 0;
		empty(message.sourceNode);
		message.extension = message.digestA = message.digestB = 0;
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.field(packedPing, field + 1);
			if (field === 0) r.range(message.node);
			else if (field === 1) message.seqNo = r.uint32();
			else if (field === 2) r.range(message.sourceAddr);
			else if (field === 3) r.range(message.sourceNode);
			else if (field === 4) message.sourcePort = r.uint16();
			else if (field === 5) this.#readExtension(message);
			else r.skip();
		}
	}
	readIndirectPing(bytes, start, end) {
		const r = this.#reader;
		const message = this.indirectPing;
		message.seqNo = 0;
		empty(message.target);
		message.port = 0;
		empty(message.node);
		message.nack = message.dial = false;
		empty(message.sourceAddr);
		message.sourcePort = 0;
		empty(message.sourceNode);
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.field(packedIndirectPing, field + 1);
			if (field === 0) message.nack = r.bool();
			else if (field === 1) r.range(message.node);
			else if (field === 2) message.port = r.uint16();
			else if (field === 3) message.seqNo = r.uint32();
			else if (field === 4) r.range(message.sourceAddr);
			else if (field === 5) r.range(message.sourceNode);
			else if (field === 6) message.sourcePort = r.uint16();
			else if (field === 7) r.range(message.target);
			else if (field === 8) message.dial = this.#readDial() !== void 0;
			else r.skip();
		}
	}
	readAck(bytes, start, end) {
		const r = this.#reader;
		const message = this.ack;
		message.seqNo = 0;
		empty(message.payload);
		message.extension = message.digestA = message.digestB = 0;
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.field(packedAck, field + 1);
			if (field === 0) r.range(message.payload);
			else if (field === 1) message.seqNo = r.uint32();
			else if (field === 2) this.#readExtension(message);
			else r.skip();
		}
	}
	readNack(bytes, start, end) {
		const r = this.#reader;
		const message = this.nack;
		message.seqNo = 0;
		message.dialed = void 0;
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.key(NACK, field + 1);
			if (field === 0) message.seqNo = r.uint32();
			else if (field === 1) message.dialed = this.#readDialResult();
			else r.skip();
		}
	}
	readAccusation(bytes, start, end) {
		const r = this.#reader;
		const message = this.accusation;
		message.incarnation = 0;
		empty(message.node);
		empty(message.from);
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.field(packedAccusation, field + 1);
			if (field === 0) r.range(message.from);
			else if (field === 1) message.incarnation = r.uint32();
			else if (field === 2) r.range(message.node);
			else r.skip();
		}
	}
	readAlive(bytes, start, end) {
		const r = this.#reader;
		const message = this.alive;
		message.incarnation = 0;
		empty(message.node);
		empty(message.addr);
		message.port = 0;
		empty(message.meta);
		empty(message.vsn);
		r.reset(bytes, start, end);
		let field = -1;
		for (let entries = r.mapHeader(); entries > 0; entries--) {
			field = r.field(packedAlive, field + 1);
			if (field === 0) r.range(message.addr);
			else if (field === 1) message.incarnation = r.uint32();
			else if (field === 2) r.range(message.meta);
			else if (field === 3) r.range(message.node);
			else if (field === 4) message.port = r.uint16();
			else if (field === 5) r.range(message.vsn);
			else r.skip();
		}
	}
	#readExtension(message) {
		const value = this.#extension;
		const r = this.#reader;
		r.range(value);
		const end = r.at;
		message.extension = value.length === 0 ? 0 : value.bytes[value.start];
		message.digestA = message.digestB = 0;
		if (message.extension === 0 || value.length !== 9) return;
		r.at = value.start + 1;
		message.digestA = r.bigEndian(4);
		message.digestB = r.bigEndian(4);
		r.at = end;
	}
	#readDial() {
		const value = this.#extension;
		this.#reader.range(value);
		return value.length < 2 || value.bytes[value.start] === 0 ? void 0 : value.bytes[value.start + 1];
	}
	#readDialResult() {
		const result = DIAL_RESULTS[this.#readDial() ?? -1];
		const { bytes, start, length } = this.#extension;
		return result === "refused" && length > 2 && bytes[start + 2] === 1 ? "closed" : result;
	}
};
function empty(range) {
	range.start = range.end = 0;
}
// src/wire/original-longbow.ts
const HEADER_BYTES = 7;
const PING = 1;
const PING_REQUEST = 3;
const COMPRESSED = 1;
const ORIGINAL_LONGBOW = "a node of the original Longbow, which speaks another protocol";
function isOriginalLongbow(bytes, start = 0) {
	const type = bytes[start] ?? 0;
	const flags = bytes[start + 1] ?? 0;
	const body = start + HEADER_BYTES;
	if (type < PING || type > PING_REQUEST || flags > COMPRESSED || body > bytes.length) return false;
	if (bytes[body - 1] === 0) return isText(bytes.subarray(body));
	return flags === COMPRESSED ? beginsCompressed(bytes, body) : beginsWithMember(bytes, body, bytes.length);
}
function beginsCompressed(bytes, start) {
	const run = start + ((bytes[start] ?? 0) < 128 ? 1 : 2);
	const tag = bytes[run] ?? 0;
	if ((tag & 3) !== 0) return false;
	const [first, length] = tag >> 2 < 60 ? [run + 1, (tag >> 2) + 1] : [run + 2, 60];
	return beginsWithMember(bytes, first, Math.min(first + length, bytes.length));
}
function beginsWithMember(bytes, start, end) {
	const address = start + 1 + (bytes[start] ?? 0);
	const addressEnd = Math.min(address + 1 + (bytes[address] ?? 0), end);
	const name = bytes.subarray(start + 1, address);
	const host = bytes.subarray(address + 1, addressEnd);
	return address < end && name.length > 0 && name.length + host.length >= LEAST_TEXT && isText(name) && isText(host);
}
const LEAST_TEXT = 8;
function isText(bytes) {
	return bytes.every((byte) => byte > 32 && byte < 127);
}
// src/wire/packet-reader.ts
const MAX_REJECTED = 16;
const CRC_BYTES$1 = 5;
var PacketReader = class {
	#options;
	#messages = new MessageReader();
	#userBody = new ByteRange();
	#syncRequest = new SyncRequest();
	#syncPage = new SyncPage();
	#beacon = new BeaconMessage();
	#packetBytes = 0;
	#inflatable = 0;
	#parts = 0;
	#rejected = 0;
	#syncSeen = false;
	constructor(options) {
		this.#options = options;
	}
	read(packet, handler) {
		const { label, keyring, tap } = this.#options;
		let bytes = packet;
		let start = 0;
		if (label.length > 0 || keyring !== void 0 || packet[0] === MessageType.label) try {
			start = afterLabel(packet, 0, packet.length, label);
			if (keyring !== void 0) {
				bytes = this.#decrypted(packet.subarray(start), keyring);
				start = 0;
			}
		} catch (caught) {
			const error = isOriginalLongbow(packet) ? new WireError("original-longbow", ORIGINAL_LONGBOW) : caught;
			if (error instanceof WireError) tap?.refused(error.code, error.message);
			reject(handler, error);
			return;
		}
		tap?.opened(bytes.subarray(start));
		this.#readClear(bytes, start, packet.length, handler);
	}
	readClear(clear, packetBytes, handler) {
		this.#readClear(clear, 0, packetBytes, handler);
	}
	#readClear(bytes, from, packetBytes, handler) {
		this.#packetBytes = packetBytes;
		this.#inflatable = this.#options.limits.packetMessageBytes;
		this.#parts = 0;
		this.#rejected = 0;
		this.#syncSeen = false;
		if (isOriginalLongbow(bytes, from)) {
			handler.rejected("original-longbow", ORIGINAL_LONGBOW);
			return;
		}
		let start = from;
		const end = bytes.length;
		if (bytes[start] === MessageType.crc && end - start >= CRC_BYTES$1) {
			const inner = start + CRC_BYTES$1;
			if (crc32(bytes, inner, end) !== uint32$1(bytes, start + 1)) {
				handler.rejected("bad-crc", "checksum mismatch");
				return;
			}
			start = inner;
		}
		this.#part(bytes, start, end, 0, handler);
	}
	#decrypted(envelope, keyring) {
		try {
			return keyring.open(envelope, this.#options.label);
		} catch (error) {
			if (this.#options.verifyIncoming || !(error instanceof WireError)) throw error;
			return envelope;
		}
	}
	#part(bytes, start, end, depth, handler) {
		if (start >= end) {
			this.#reject(handler, "empty", "no type byte");
			return;
		}
		switch (bytes[start]) {
			case MessageType.compound:
				this.#compound(bytes, start + 1, end, depth + 1, handler);
				return;
			case MessageType.compress:
				this.#compressed(bytes, start + 1, end, depth + 1, handler);
				return;
			case MessageType.user:
				this.#user(bytes, start + 1, end, handler);
				return;
		}
		this.#message(bytes, start, end, handler);
	}
	#compound(bytes, start, end, depth, handler) {
		if (this.#tooDeep(depth, handler)) return;
		const count = start < end ? bytes[start] : -1;
		const table = start + 1;
		let at = table + 2 * count;
		if (count < 0 || at > end) {
			this.#reject(handler, "truncated", "compound with a truncated table");
			return;
		}
		for (let i = 0; i < count; i++) {
			if (this.#parts > this.#options.limits.parts || this.#rejected > MAX_REJECTED) return;
			if (++this.#parts > this.#options.limits.parts) {
				this.#reject(handler, "too-many", `more than ${this.#options.limits.parts} parts`);
				return;
			}
			const next = at + uint16(bytes, table + 2 * i);
			if (next > end) {
				this.#reject(handler, "truncated", `compound with ${count - i} of ${count} parts missing`);
				return;
			}
			this.#part(bytes, at, next, depth, handler);
			at = next;
		}
	}
	#compressed(bytes, start, end, depth, handler) {
		if (this.#tooDeep(depth, handler)) return;
		let inflated;
		try {
			inflated = unwrapCompressed(bytes.subarray(start, end), this.#inflatable);
		} catch (error) {
			this.#inflatable = 0;
			this.#rejectError(handler, error);
			return;
		}
		this.#inflatable -= inflated.length;
		this.#part(inflated, 0, inflated.length, depth, handler);
	}
	#reject(handler, code, detail) {
		this.#rejected++;
		handler.rejected(code, detail);
	}
	#rejectError(handler, error) {
		this.#rejected++;
		reject(handler, error);
	}
	#tooDeep(depth, handler) {
		if (depth <= this.#options.limits.depth) return false;
		this.#reject(handler, "too-deep", `more than ${this.#options.limits.depth} layers`);
		return true;
	}
	#message(bytes, start, end, handler) {
		const messages = this.#messages;
		const type = bytes[start];
		const body = start + 1;
		try {
			switch (type) {
				case MessageType.ping:
					messages.readPing(bytes, body, end);
					break;
				case MessageType.indirectPing:
					messages.readIndirectPing(bytes, body, end);
					break;
				case MessageType.ack:
					messages.readAck(bytes, body, end);
					break;
				case MessageType.nack:
					messages.readNack(bytes, body, end);
					break;
				case MessageType.alive:
					messages.readAlive(bytes, body, end);
					break;
				case MessageType.suspect:
				case MessageType.dead:
					messages.readAccusation(bytes, body, end);
					break;
				default: throw new WireError("unknown-type", `message type ${type}`);
			}
		} catch (error) {
			this.#rejectError(handler, error);
			return;
		}
		this.#handOver(type, handler);
	}
	#handOver(type, handler) {
		const messages = this.#messages;
		switch (type) {
			case MessageType.ping:
				handler.ping(messages.ping);
				break;
			case MessageType.indirectPing:
				handler.indirectPing(messages.indirectPing);
				break;
			case MessageType.ack:
				handler.ack(messages.ack);
				break;
			case MessageType.nack:
				handler.nack(messages.nack);
				break;
			case MessageType.alive:
				handler.alive(messages.alive);
				break;
			case MessageType.suspect:
				handler.suspect(messages.accusation);
				break;
			case MessageType.dead: handler.dead(messages.accusation);
		}
	}
	#user(bytes, start, end, handler) {
		if (start >= end || bytes[start] !== 254) {
			this.#userBody.set(bytes, start, end);
			this.#options.tap?.user?.(this.#userBody);
			handler.user(this.#userBody);
			return;
		}
		const kind = start + 1 < end ? bytes[start + 1] : void 0;
		if (kind === 1) this.#readSyncRequest(bytes, start + 2, end, handler);
		else if (kind === 2) this.#readSyncPage(bytes, start + 2, end, handler);
		else if (kind === 3) this.#readBeacon(bytes, start + 2, end, handler);
		else if (kind === 4 || kind === 5) this.#readDirect(kind, bytes, start + 2, end, handler);
		else this.#reject(handler, "bad-sync", `kind ${kind}`);
	}
	#readBeacon(bytes, start, end, handler) {
		try {
			readBeacon(bytes, start, end, this.#beacon);
		} catch (error) {
			this.#rejectError(handler, error);
			return;
		}
		handler.beacon(this.#beacon);
	}
	#readDirect(kind, bytes, start, end, handler) {
		let message;
		let ack;
		try {
			if (kind === 4) message = readDirectMessage(bytes, start, end);
			else ack = readDirectAck(bytes, start, end);
		} catch (error) {
			this.#rejectError(handler, error);
			return;
		}
		if (message) handler.directMessage?.(message);
		if (ack) handler.directAck?.(ack);
	}
	#readSyncRequest(bytes, start, end, handler) {
		const message = this.#syncRequest;
		try {
			this.#onlyOne();
			readSyncRequest(bytes, start, end, message);
		} catch (error) {
			this.#rejectError(handler, error);
			return;
		}
		message.packetBytes = this.#packetBytes;
		handler.syncRequest(message);
	}
	#onlyOne() {
		if (this.#syncSeen) throw new WireError("bad-sync", "a second request or page in one packet");
		this.#syncSeen = true;
	}
	#readSyncPage(bytes, start, end, handler) {
		const page = this.#syncPage;
		let table = 0;
		try {
			this.#onlyOne();
			table = readSyncPageHead(bytes, start, end, page);
		} catch (error) {
			this.#rejectError(handler, error);
			return;
		}
		page.packetBytes = this.#packetBytes;
		handler.syncPage(page);
		const count = bytes[table - 1];
		let at = table + 2 * count;
		for (let i = 0; i < count; i++) {
			const next = at + uint16(bytes, table + 2 * i);
			const type = next > at ? bytes[at] : void 0;
			if (type === MessageType.alive || type === MessageType.suspect || type === MessageType.dead) this.#message(bytes, at, next, handler);
			else this.#reject(handler, "bad-sync", `record of type ${type}`);
			at = next;
		}
		handler.syncPageEnd(page);
	}
};
function reject(handler, error) {
	if (!(error instanceof WireError)) throw error;
	handler.rejected(error.code, error.message);
}
function uint16(bytes, at) {
	return bytes[at] << 8 | bytes[at + 1];
}
function uint32$1(bytes, at) {
	return uint16(bytes, at) * 65536 + uint16(bytes, at + 2) >>> 0;
}
// src/wire/packet-writer.ts
const SLAB_BYTES = 65536;
const CRC_BYTES = 5;
const COMPOUND_HEAD_BYTES = 2;
const LENGTH_BYTES = 2;
const MAX_PARTS = 127;
const OPEN = {
	end: false,
	push: false
};
var SlabPacketWriter = class {
	#options;
	#labelHeader;
	#capacity;
	#pageCapacity = 0;
	#sealBytes;
	#out = new MsgpackWriter(SLAB_BYTES);
	#start = 0;
	#first = 0;
	#lengths = new Uint16Array(MAX_PARTS);
	#parts = 0;
	#isPage = false;
	#pageNonce = 0;
	#pageDiffers = new Uint8Array(16);
	#pageFlags = OPEN;
	#isRequest = false;
	constructor(options) {
		this.#options = options;
		this.#labelHeader = labelHeader(options.label);
		this.#sealBytes = this.#labelHeader.length + (options.keyring?.overheadBytes ?? 0) + (options.reservedBytes ?? 0);
		this.#capacity = options.packetBytes - CRC_BYTES - this.#sealBytes;
		this.reset();
	}
	reset() {
		const out = this.#out;
		if (this.#start + this.#options.packetBytes > out.bytes.length) {
			out.bytes = new Uint8Array(Math.max(SLAB_BYTES, 4 * this.#options.packetBytes));
			this.#start = 0;
		}
		this.#first = out.at = this.#start + this.#labelHeader.length + CRC_BYTES;
		this.#parts = 0;
		this.#isPage = this.#isRequest = false;
		this.#pageFlags = OPEN;
	}
	get room() {
		return this.#roomFor(1);
	}
	get parts() {
		return this.#parts;
	}
	ping(seqNo, node, digest, source) {
		const start = this.#out.at;
		writePing(this.#out, seqNo, node, digest, source);
		this.#endPart(start);
	}
	indirectPing(seqNo, target, nack, source) {
		const start = this.#out.at;
		writeIndirectPing(this.#out, seqNo, target, nack, source);
		this.#endPart(start);
	}
	dialRequest(seqNo, target) {
		const start = this.#out.at;
		writeIndirectPing(this.#out, seqNo, target, true, void 0, true);
		this.#endPart(start);
	}
	ack(seqNo, payload, digest) {
		const start = this.#out.at;
		writeAck(this.#out, seqNo, payload, digest);
		this.#endPart(start);
	}
	nack(seqNo, dialed) {
		const start = this.#out.at;
		writeNack(this.#out, seqNo, dialed);
		this.#endPart(start);
	}
	message(encoded) {
		const start = this.#out.at;
		this.#out.raw(encoded);
		this.#endPart(start);
	}
	syncRequest(nonce, cursor, sums) {
		if (this.#parts > 0) throw new RangeError("a sync request stands alone in its packet");
		const start = this.#out.at;
		writeSyncRequest(this.#out, nonce, cursor, sums, Math.min(SYNC_REQUEST_PADDED_BYTES, this.#capacity));
		this.#isRequest = true;
		this.#lengths[this.#parts++] = this.#out.at - start;
	}
	syncPage(nonce, differs, mostBytes = this.#options.packetBytes) {
		if (differs.length !== this.#pageDiffers.length) throw new RangeError(`differs: ${differs.length} bytes`);
		if (this.#parts > 0) throw new RangeError("a sync page stands alone in its packet");
		this.#isPage = true;
		this.#pageCapacity = Math.min(this.#capacity, mostBytes - this.#sealBytes);
		this.#pageNonce = nonce;
		this.#pageDiffers.set(differs);
	}
	record(messages) {
		let bytes = 0;
		for (const message of messages) bytes += message.length;
		if (this.#parts + messages.length > 127 || bytes > this.#roomFor(messages.length)) return false;
		for (const message of messages) this.message(message);
		return true;
	}
	endPage(flags) {
		this.#pageFlags = flags;
	}
	finish(options) {
		if (this.#parts === 0 && !this.#isPage) throw new RangeError("a packet needs at least one part");
		if (this.#parts > 1 || this.#isPage) this.#frame();
		if (this.#options.compress && !this.#isRequest) this.#compress();
		const packet = this.#seal(options.crc ? this.#checksum() : this.#first);
		this.reset();
		return packet;
	}
	#roomFor(more) {
		const parts = this.#parts + more;
		if (this.#isRequest || parts > MAX_PARTS) return 0;
		const head = this.#isPage ? 25 : COMPOUND_HEAD_BYTES;
		const capacity = this.#isPage ? this.#pageCapacity : this.#capacity;
		return Math.max(0, capacity - head - LENGTH_BYTES * parts - (this.#out.at - this.#first));
	}
	#endPart(start) {
		const out = this.#out;
		const length = out.at - start;
		const parts = this.#parts + 1;
		const head = parts === 1 && !this.#isPage ? 0 : LENGTH_BYTES * parts + (this.#isPage ? 25 : COMPOUND_HEAD_BYTES);
		if (this.#isRequest || parts > MAX_PARTS || out.at - this.#first + head > this.#capacity) {
			out.at = start;
			throw new RangeError(`a part of ${length} bytes does not fit as number ${parts} of its packet`);
		}
		this.#lengths[parts - 1] = length;
		this.#parts = parts;
	}
	#frame() {
		const out = this.#out;
		const parts = this.#parts;
		const head = LENGTH_BYTES * parts + (this.#isPage ? 25 : COMPOUND_HEAD_BYTES);
		const end = out.at;
		out.reserve(head);
		out.bytes.copyWithin(this.#first + head, this.#first, end);
		out.at = this.#first;
		if (this.#isPage) writeSyncPageHead(out, this.#pageNonce, this.#pageFlags, this.#pageDiffers, parts);
		else {
			out.byte(MessageType.compound);
			out.byte(parts);
		}
		for (let i = 0; i < parts; i++) out.uint16(this.#lengths[i]);
		out.at = end + head;
	}
	#compress() {
		const out = this.#out;
		const plain = out.bytes.subarray(this.#first, out.at);
		const wrapped = wrapCompressed(plain);
		if (wrapped.length >= plain.length) return;
		out.at = this.#first;
		out.raw(wrapped);
	}
	#checksum() {
		const out = this.#out;
		const end = out.at;
		const sum = crc32(out.bytes, this.#first, end);
		const start = this.#first - CRC_BYTES;
		out.at = start;
		out.byte(MessageType.crc);
		out.uint32(sum);
		out.at = end;
		return start;
	}
	#seal(start) {
		const { keyring, label, tap, reservedBytes = 0 } = this.#options;
		const header = this.#labelHeader;
		const out = this.#out;
		tap?.sealing(out.bytes.subarray(start, out.at));
		if (keyring === void 0) {
			out.at += reservedBytes;
			const begin = start - header.length;
			if (header.length > 0) out.bytes.set(header, begin);
			this.#start = out.at;
			return out.bytes.subarray(begin, out.at);
		}
		const envelope = keyring.seal(out.bytes.subarray(start, out.at), label);
		if (header.length === 0) return envelope;
		const packet = new Uint8Array(header.length + envelope.length);
		packet.set(header);
		packet.set(envelope, header.length);
		return packet;
	}
};
function sealFrame(plain, keyring, label) {
	const length = keyring.overheadBytes + plain.length;
	const frame = new Uint8Array(5 + length);
	frame[0] = MessageType.encrypt;
	new DataView(frame.buffer).setUint32(1, length);
	const header = frame.subarray(0, 5);
	frame.set(keyring.seal(plain, additionalData(header, label)), 5);
	return frame;
}
function additionalData(header, label) {
	const aad = new Uint8Array(header.length + label.length);
	aad.set(header);
	aad.set(label, header.length);
	return aad;
}
// src/wire/stream-writer.ts
function streamPing(options, role, seqNo, node) {
	const writer = message(MessageType.ping);
	writer.mapHeader(2);
	writer.raw(PING$1[0]);
	writer.str(node);
	writer.raw(PING$1[1]);
	writer.uint(seqNo);
	return layered(options, role, writer);
}
function streamAck(options, role, seqNo) {
	const writer = message(MessageType.ack);
	writer.mapHeader(2);
	writer.raw(ACK[0]);
	writer.nil();
	writer.raw(ACK[1]);
	writer.uint(seqNo);
	return layered(options, role, writer);
}
function streamPushPull(options, role, state) {
	const writer = message(MessageType.pushPull, 64 + state.nodes.length * 128 + state.userState.length);
	writer.mapHeader(3);
	writer.raw(PUSH_PULL_HEADER[0]);
	writer.bool(state.join);
	writer.raw(PUSH_PULL_HEADER[1]);
	writer.uint(state.nodes.length);
	writer.raw(PUSH_PULL_HEADER[2]);
	writer.uint(state.userState.length);
	for (const node of state.nodes) writeNode(writer, node);
	writer.raw(state.userState);
	return layered(options, role, writer);
}
function streamUser(options, role, body) {
	const writer = message(MessageType.user, 32 + body.length);
	writer.mapHeader(1);
	writer.raw(USER_HEADER[0]);
	writer.uint(body.length);
	writer.raw(body);
	return layered(options, role, writer);
}
function streamError(options, role, text) {
	const writer = message(MessageType.error);
	writer.mapHeader(1);
	writer.raw(ERROR[0]);
	writer.str(utf8(text));
	return layered(options, role, writer);
}
function message(type, bytes = 128) {
	const writer = new MsgpackWriter(bytes);
	writer.byte(type);
	return writer;
}
function writeNode(writer, node) {
	writer.mapHeader(7);
	writer.raw(PUSH_PULL_NODE[0]);
	writer.str(node.addr);
	writer.raw(PUSH_PULL_NODE[1]);
	writer.uint(node.incarnation);
	writer.raw(PUSH_PULL_NODE[2]);
	if (node.meta.length === 0) writer.nil();
	else writer.str(node.meta);
	writer.raw(PUSH_PULL_NODE[3]);
	writer.str(node.name);
	writer.raw(PUSH_PULL_NODE[4]);
	writer.uint(node.port);
	writer.raw(PUSH_PULL_NODE[5]);
	writer.uint(node.state);
	writer.raw(PUSH_PULL_NODE[6]);
	writer.str(node.vsn);
}
function layered(options, role, writer) {
	const label = labelBytes(options.label);
	const plain = writer.bytes.subarray(0, writer.at);
	const packed = options.compress ? wrapCompressed(plain) : plain;
	const keyring = options.verifyOutgoing ? options.keyring : void 0;
	const framed = keyring === void 0 ? packed : sealFrame(packed, keyring, label);
	if (role === "listener" || label.length === 0) return framed;
	const header = labelHeader(label);
	const labelled = new Uint8Array(header.length + framed.length);
	labelled.set(header);
	labelled.set(framed, header.length);
	return labelled;
}
// src/wire/tags.ts
const TAGS_MAGIC = 255;
const MAX_META_BYTES = 512;
const reader = new MsgpackReader();
function encodeTags(tags) {
	const entries = Object.entries(tags).map(([key, value]) => ({
		key: utf8(key),
		value: utf8(value)
	}));
	entries.sort((a, b) => compareBytes(a.key, b.key));
	const writer = new MsgpackWriter(MAX_META_BYTES);
	writer.byte(TAGS_MAGIC);
	writer.mapHeader(entries.length);
	for (const { key, value } of entries) {
		writer.str(key);
		writer.str(value);
	}
	if (writer.at > MAX_META_BYTES) throw new RangeError(`tags: ${writer.at} bytes encoded; at most ${MAX_META_BYTES} are allowed`);
	return writer.copy();
}
function decodeTags(meta) {
	if (meta.length === 0) return {};
	if (meta[0] !== TAGS_MAGIC) return { role: utf8Text(meta) };
	try {
		return readTags(meta);
	} catch (error) {
		if (error instanceof WireError) return {};
		throw error;
	}
}
function readTags(meta) {
	reader.reset(meta, 1);
	const pairs = [];
	for (let left = reader.mapHeader(); left > 0; left--) pairs.push([utf8Text(reader.view()), utf8Text(reader.view())]);
	return Object.fromEntries(pairs);
}
// src/wire/codec.ts
function createCodec(options) {
	return new LayeredCodec(options);
}
const encodedAlives = new WeakMap();
var LayeredCodec = class {
	packetRoom;
	sealBytes;
	#reader;
	#writer;
	#scratch = new MsgpackWriter();
	#streamOptions;
	constructor(options) {
		const { keyring, tap, verifyIncoming = true, verifyOutgoing = true, compress = false } = options;
		const sealing = verifyOutgoing ? keyring : void 0;
		const label = labelBytes(options.label);
		const limits = {
			...WIRE_LIMITS,
			...options.limits
		};
		this.#reader = new PacketReader({
			label,
			keyring,
			verifyIncoming,
			limits,
			tap
		});
		this.#writer = new SlabPacketWriter({
			packetBytes: options.packetBytes,
			label,
			keyring: sealing,
			compress,
			tap,
			reservedBytes: options.reservedBytes
		});
		this.sealBytes = labelHeader(label).length + (sealing?.overheadBytes ?? 0);
		this.packetRoom = this.#writer.room;
		this.#streamOptions = {
			label: options.label,
			keyring,
			verifyIncoming,
			verifyOutgoing,
			compress,
			limits
		};
	}
	readPacket(bytes, handler) {
		this.#reader.read(bytes, handler);
	}
	readClear(clear, packetBytes, handler) {
		this.#reader.readClear(clear, packetBytes, handler);
	}
	packet() {
		this.#writer.reset();
		return this.#writer;
	}
	alive(identity, incarnation) {
		const known = encodedAlives.get(identity);
		if (known?.incarnation === incarnation) return known.bytes;
		this.#scratch.reset();
		writeAlive(this.#scratch, identity, incarnation);
		const bytes = this.#scratch.copy();
		encodedAlives.set(identity, {
			incarnation,
			bytes
		});
		return bytes;
	}
	suspect(node, incarnation, from) {
		this.#scratch.reset();
		writeAccusation(this.#scratch, MessageType.suspect, node, incarnation, from);
		return this.#scratch.copy();
	}
	dead(node, incarnation, from) {
		this.#scratch.reset();
		writeAccusation(this.#scratch, MessageType.dead, node, incarnation, from);
		return this.#scratch.copy();
	}
	user(body) {
		if (body[0] === 254) throw new RangeError("body: a user message must not begin with the byte fe");
		const message = new Uint8Array(1 + body.length);
		message[0] = MessageType.user;
		message.set(body, 1);
		return message;
	}
	directMessage(message) {
		this.#scratch.reset();
		writeDirectMessage(this.#scratch, message);
		return this.#scratch.copy();
	}
	directAck(ack) {
		this.#scratch.reset();
		writeDirectAck(this.#scratch, ack);
		return this.#scratch.copy();
	}
	beacon(number, ageMs) {
		this.#scratch.reset();
		writeBeacon(this.#scratch, number, ageMs);
		return this.#scratch.copy();
	}
	streamPing(role, seqNo, node) {
		return streamPing(this.#streamOptions, role, seqNo, node);
	}
	streamAck(role, seqNo) {
		return streamAck(this.#streamOptions, role, seqNo);
	}
	streamPushPull(role, message) {
		return streamPushPull(this.#streamOptions, role, message);
	}
	streamUser(role, encoded) {
		return streamUser(this.#streamOptions, role, encoded.subarray(1));
	}
	streamError(role, text) {
		return streamError(this.#streamOptions, role, text);
	}
	decodeTags(meta) {
		return decodeTags(meta);
	}
	encodeTags(tags) {
		return encodeTags(tags);
	}
};
// src/journal/journal-codec.ts
var JournalCodec = class {
	inner;
	#clear;
	#hash;
	constructor(inner, clear, hash) {
		this.inner = inner;
		this.#clear = clear;
		this.#hash = hash;
	}
	get packetRoom() {
		return this.inner.packetRoom;
	}
	packet() {
		return this.inner.packet();
	}
	alive(identity, incarnation) {
		return this.inner.alive(identity, incarnation);
	}
	suspect(node, incarnation, from) {
		return this.inner.suspect(node, incarnation, from);
	}
	dead(node, incarnation, from) {
		return this.inner.dead(node, incarnation, from);
	}
	directMessage(message) {
		return this.inner.directMessage(message);
	}
	directAck(ack) {
		return this.inner.directAck(ack);
	}
	beacon(number, ageMs) {
		return this.inner.beacon(number, ageMs);
	}
	user(body) {
		return this.inner.user(body);
	}
	streamPing(role, seqNo, node) {
		return this.#hashed((codec) => codec.streamPing(role, seqNo, node));
	}
	streamAck(role, seqNo) {
		return this.#hashed((codec) => codec.streamAck(role, seqNo));
	}
	streamPushPull(role, message) {
		return this.#hashed((codec) => codec.streamPushPull(role, message));
	}
	streamUser(role, encoded) {
		return this.#hashed((codec) => codec.streamUser(role, encoded));
	}
	streamError(role, text) {
		return this.#hashed((codec) => codec.streamError(role, text));
	}
	decodeTags(meta) {
		return this.inner.decodeTags(meta);
	}
	encodeTags(tags) {
		return this.inner.encodeTags(tags);
	}
	#hashed(encode) {
		this.#hash.bytes(encode(this.#clear));
		return encode(this.inner);
	}
};
// src/journal/json.ts
const BYTES_KEY = "$bytes";
function fromJson(text) {
	return JSON.parse(text, (_key, item) => {
		if (typeof item !== "object" || item === null || !(BYTES_KEY in item)) return item;
		return new Uint8Array(Buffer.from(String(item[BYTES_KEY]), "base64"));
	});
}
// src/journal/output-hash.ts
const KIND = {
	packet: 0,
	open: 1,
	write: 2,
	end: 3,
	reset: 4,
	event: 5,
	settled: 6
};
var OutputHash = class {
	#a = 0;
	#b = 1;
	#numbers = new Float64Array(2);
	#numberBytes = new Uint8Array(this.#numbers.buffer);
	reset() {
		this.#a = 0;
		this.#b = 1;
	}
	bytes(clear) {
		this.#a = xxHash32(clear, this.#a);
		this.#b = xxHash32(clear, this.#b);
	}
	step(outputs, deadline) {
		for (const output of outputs) this.#output(output);
		this.#add(deadline, outputs.length);
	}
	text(machine) {
		const { digest, health } = machine;
		this.#add(digest.a, digest.b);
		this.#add(health, machine.counters.probes);
		return hex(this.#a) + hex(this.#b);
	}
	#output(output) {
		switch (output.type) {
			case "packet":
				this.bytes(utf8(formatAddress(output.to)));
				this.#add(KIND.packet, output.bytes.length);
				break;
			case "open":
				this.bytes(utf8(formatAddress(output.to)));
				this.#add(KIND.open, output.stream);
				break;
			case "write":
			case "end":
			case "reset":
				this.#add(KIND[output.type], output.stream);
				break;
			case "event":
				this.bytes(utf8(JSON.stringify(output.event)));
				break;
			case "settled":
				this.bytes(utf8(JSON.stringify(output.result)));
				this.#add(KIND.settled, output.id);
		}
	}
	#add(first, second) {
		this.#numbers[0] = first;
		this.#numbers[1] = second;
		this.bytes(this.#numberBytes);
	}
};
function hex(word) {
	return (word >>> 0).toString(16).padStart(8, "0");
}
// src/journal/format.ts
const Version = {
	started: 1,
	continued: 2
};
const KINDS = [
	"timeout",
	"packet",
	"other",
	"checkpoint",
	"end"
];
const OPENED = [
	"clear",
	"refused",
	"unread"
];
function magic(version) {
	return Uint8Array.of(76, 66, 77, 74, version, 10);
}
function* decodeEntries(body) {
	const view = new DataView(body.buffer, body.byteOffset, body.length);
	let at = 0;
	const take = (length) => {
		if (at + length > body.length) throw new RangeError("a record is longer than its block");
		at += length;
		return body.subarray(at - length, at);
	};
	const takeSized = () => {
		take(4);
		return take(view.getUint32(at - 4));
	};
	while (at < body.length) {
		const start = at;
		take(9);
		const type = KINDS[view.getUint8(start)];
		const now = view.getFloat64(start + 1);
		if (type === "timeout") yield {
			type,
			now
		};
		else if (type === "other") yield {
			type,
			now,
			json: utf8Text(takeSized())
		};
		else if (type === "checkpoint") yield {
			type,
			inputs: now,
			hash: utf8Text(take(16))
		};
		else if (type === "end") yield {
			type,
			reason: utf8Text(takeSized())
		};
		else if (type === "packet") {
			const fixed = at;
			take(12);
			const from = {
				host: utf8Text(take(view.getUint8(fixed))),
				port: view.getUint16(fixed + 1)
			};
			const bytes = take(view.getUint32(fixed + 8));
			yield {
				type,
				now,
				from,
				packetBytes: view.getUint32(fixed + 3),
				opened: opened(view.getUint8(fixed + 7), bytes)
			};
		} else throw new RangeError(`unknown record type ${view.getUint8(start)}`);
	}
}
function opened(kind, bytes) {
	const type = OPENED[kind];
	if (type === "clear") return {
		type,
		bytes
	};
	if (type !== "refused") return { type: "unread" };
	const text = utf8Text(bytes);
	const space = text.indexOf(" ");
	return {
		type,
		code: text.slice(0, space),
		detail: text.slice(space + 1)
	};
}
// src/journal/reader.ts
function readJournal(file) {
	const version = file[4] ?? 0;
	if (!sameBytes(file.subarray(0, 6), magic(version))) throw new JournalError("NOT_A_JOURNAL", "this file is not a longbow-mesh journal");
	if (version !== Version.started && version !== Version.continued) throw new JournalError("NOT_A_JOURNAL", `the journal has format version ${version}, but this program reads versions 1 and 2`);
	const blocks = blocksOf(file);
	const first = blocks.next();
	if (first.done) throw new JournalError("DAMAGED", "the journal ends before its header is complete");
	const header = headerOf(first.value.body);
	if (version === Version.started) return {
		header,
		snapshot: void 0,
		entries: entriesOf(blocks)
	};
	const second = blocks.next();
	if (second.done) throw new JournalError("DAMAGED", "the journal ends before its snapshot is complete");
	return {
		header,
		snapshot: second.value.body,
		entries: entriesOf(blocks)
	};
}
function* blocksOf(file) {
	const view = new DataView(file.buffer, file.byteOffset, file.length);
	for (let at = 6; at + 8 <= file.length;) {
		const start = at + 8;
		const end = start + view.getUint32(at);
		if (end > file.length) return;
		const body = file.subarray(start, end);
		if (xxHash32(body) !== view.getUint32(at + 4)) throw new JournalError("DAMAGED", `the journal is damaged at byte ${at}: its checksum does not match`);
		yield {
			at,
			body
		};
		at = end;
	}
}
function* entriesOf(blocks) {
	for (let next = blocks.next(); !next.done; next = blocks.next()) {
		const { at, body } = next.value;
		try {
			yield* decodeEntries(body);
		} catch (error) {
			if (!(error instanceof RangeError)) throw error;
			throw damaged(`the journal is damaged at byte ${at}: ${error.message}`, error);
		}
	}
}
function headerOf(body) {
	try {
		return fromJson(utf8Text(body));
	} catch (error) {
		throw damaged("the header of the journal cannot be read", error);
	}
}
function damaged(message, cause) {
	return new JournalError("DAMAGED", message, { cause });
}
// src/journal/snapshot.ts
function putSnapshot(machine, snapshot) {
	const deserializer = new Deserializer(snapshot);
	deserializer.readHeader();
	const taken = deserializer.readValue();
	const places = new Map();
	match(machine.parts, taken, places);
	settle(taken, places, new Set());
	machine.resume();
}
function match(made, taken, places) {
	if (!isRecord(made)) return;
	const names = Object.keys(made);
	const isClass = made.constructor !== Object;
	if (!isRecord(taken) || isClass && names.join() !== Object.keys(taken).join()) throw new TypeError(`the snapshot has another ${made.constructor.name}`);
	if (places.has(taken)) return;
	places.set(taken, made);
	for (const name of names) match(made[name], taken[name], places);
}
function settle(value, places, settled) {
	if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
	const place = places.get(value) ?? value;
	if (settled.has(value)) return place;
	settled.add(value);
	const inner = (each) => settle(each, places, settled);
	if (value instanceof Map) {
		const entries = [...value];
		value.clear();
		for (const [key, item] of entries) value.set(inner(key), inner(item));
	} else if (value instanceof Set) {
		const items = [...value];
		value.clear();
		for (const item of items) value.add(inner(item));
	} else for (const [name, item] of Object.entries(value)) place[name] = inner(item);
	return place;
}
function isRecord(value) {
	if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false;
	return !(Array.isArray(value) || value instanceof Map || value instanceof Set);
}
// src/journal/replay.ts
var Replay = class {
	header;
	machine;
	#entries;
	#codec;
	#hash = new OutputHash();
	#inputs = 0;
	#checked = 0;
	#ended;
	constructor(file, options = {}) {
		const { header, snapshot, entries } = readJournal(file);
		this.header = header;
		this.#entries = entries[Symbol.iterator]();
		const { seed, sealBytes, compress, compat } = header;
		const config = {
			...BEFORE_RECORDED,
			...header.config
		};
		const inner = createCodec({
			packetBytes: config.packetBytes,
			compress,
			reservedBytes: sealBytes,
			tap: {
				opened: () => void 0,
				refused: () => void 0,
				sealing: (clear) => this.#hash.bytes(clear)
			}
		});
		this.#codec = new ReplayCodec(inner, inner, this.#hash);
		const delegate = options.delegate?.(compat, config.extensionVersion);
		const random = seededRandom(seed);
		this.machine = new Memberlist({
			config,
			codec: this.#codec,
			random,
			...delegate && { delegate }
		});
		if (snapshot) this.#continueFrom(snapshot);
	}
	get inputs() {
		return this.#inputs;
	}
	get checkedInputs() {
		return this.#checked;
	}
	get ended() {
		return this.#ended;
	}
	next() {
		for (let next = this.#entries.next(); !next.done; next = this.#entries.next()) {
			const entry = next.value;
			if (entry.type === "end") this.#ended = entry.reason;
			else if (entry.type === "checkpoint") this.#compare(entry.inputs, entry.hash);
			else return this.#step(entry);
		}
	}
	#continueFrom(snapshot) {
		try {
			putSnapshot(this.machine, snapshot);
		} catch (error) {
			throw otherVersion(this.header.version, error);
		}
	}
	#step(entry) {
		const { now } = entry;
		const input = this.#codec.take(entry);
		const outputs = this.machine.step(now, input);
		this.#hash.step(outputs, this.machine.deadline);
		this.#inputs++;
		return {
			index: this.#inputs,
			now,
			input,
			outputs
		};
	}
	#compare(inputs, recorded) {
		const replayed = this.#hash.text(this.machine);
		if (inputs === this.#inputs && recorded === replayed) {
			this.#checked = inputs;
			return;
		}
		throw new JournalError("DIFFERS", `the replay differs from the recording at input ${this.#inputs.toLocaleString("en-US")}: recorded ${recorded}, replayed ${replayed}`);
	}
};
function otherVersion(version, cause) {
	return new JournalError("OTHER_VERSION", `the journal begins with a snapshot that only ${version === void 0 ? "another version" : `version ${version}`} of longbow-mesh can continue`, {
		cause,
		version
	});
}
const BEFORE_RECORDED = {
	extensionVersion: 1,
	deadOnRefusal: false
};
var ReplayCodec = class extends JournalCodec {
	#entry;
	#reading;
	take(entry) {
		this.#entry = entry;
		this.#reading = void 0;
		switch (entry.type) {
			case "timeout": return { type: "timeout" };
			case "packet": return {
				type: "packet",
				from: entry.from,
				bytes: new Uint8Array(entry.packetBytes)
			};
			case "other": {
				const { input, length, reading } = fromJson(entry.json);
				this.#reading = reading;
				return input.type === "data" ? {
					...input,
					bytes: new Uint8Array(length ?? 0)
				} : input;
			}
		}
		return entry;
	}
	readPacket(bytes, handler) {
		if (this.#entry?.type !== "packet") return;
		const { opened } = this.#entry;
		if (opened.type === "clear") this.inner.readClear(opened.bytes, bytes.length, handler);
		else if (opened.type === "refused") handler.rejected(opened.code, opened.detail);
	}
	streamDecoder(_role, handler) {
		let held = 0;
		return {
			pending: false,
			get held() {
				return held;
			},
			push: () => {
				const { calls, error, ...reading } = this.#reading ?? {
					calls: [],
					held: 0
				};
				held = reading.held;
				for (const [name, ...args] of calls) handler[name].apply(handler, args);
				if (error) throw new WireError(error.code, error.message);
			}
		};
	}
};
// src/serf/event-history.ts
const TIMES = 512;
const BYTES_MAX = 262144;
var EventHistory = class {
	events = new Set();
	bytes = 0;
	add(event) {
		this.events.add(event);
		this.bytes += sizeOf(event);
		for (const oldest of this.events) {
			if (this.bytes <= BYTES_MAX) break;
			this.#drop(oldest);
		}
	}
	at(time) {
		for (const event of this.events) if (event.time + TIMES < time) this.#drop(event);
		return [...this.events];
	}
	#drop(event) {
		this.events.delete(event);
		this.bytes -= sizeOf(event);
	}
};
function sizeOf({ name, payload }) {
	return name.length + payload.length;
}
// src/serf/lamport.ts
const MAX_LAMPORT_TIME = Number.MAX_SAFE_INTEGER - 1;
var LamportClock = class {
	time = 1;
	witness(time) {
		if (time >= this.time && time <= MAX_LAMPORT_TIME) this.time = time + 1;
	}
	take() {
		const taken = this.time;
		this.witness(taken);
		return taken;
	}
};
// src/serf/fields.ts
const SerfType = {
	leave: 0,
	join: 1,
	pushPull: 2,
	userEvent: 3,
	query: 4,
	queryResponse: 5,
	conflictResponse: 6,
	keyRequest: 7,
	keyResponse: 8,
	relay: 9
};
function readFields(message, names, read) {
	const reader = new MsgpackReader();
	reader.reset(message, 1);
	readMap(reader, names, read);
}
function readMap(reader, names, read) {
	let field = -1;
	for (let left = reader.mapHeader(); left > 0; left--) {
		field = reader.key(names, field + 1);
		if (field < 0) reader.skip();
		else read(field, reader);
	}
}
function readTime(reader) {
	const time = reader.uint();
	if (time > MAX_LAMPORT_TIME) throw new WireError("bad-field", `Lamport time ${time}`);
	return time;
}
function encode(type, names, values) {
	const writer = new MsgpackWriter();
	writer.byte(type);
	writeMap(writer, names, values);
	return writer.copy();
}
function writeMap(writer, names, values) {
	writer.mapHeader(names.length);
	for (const [index, name] of names.entries()) {
		writer.raw(name);
		values[index]?.(writer);
	}
}
// src/serf/query-messages.ts
const QueryFlag = {
	ack: 1,
	noBroadcast: 2
};
const QUERY = fieldNames("Addr", "Filters", "Flags", "ID", "LTime", "Name", "Payload", "Port", "RelayFactor", "SourceNode", "Timeout");
const RESPONSE = fieldNames("Flags", "From", "ID", "LTime", "Payload");
const RELAY = fieldNames("DestAddr", "DestName");
const UDP_ADDRESS = fieldNames("IP", "Port", "Zone");
const MEMBER = fieldNames("Addr", "DelegateCur", "DelegateMax", "DelegateMin", "Name", "Port", "ProtocolCur", "ProtocolMax", "ProtocolMin", "Status", "Tags");
const RELAYS_MAX = 8;
const NS_PER_MS = 1e6;
const bytes = (reader) => new Uint8Array(reader.view());
const text = (reader) => utf8Text(reader.view());
const uint32 = (reader) => reader.uint32();
const QUERY_VALUES = [
	["addr", bytes],
	["filters", readList],
	["flags", uint32],
	["id", uint32],
	["time", readTime],
	["name", text],
	["payload", bytes],
	["port", (reader) => reader.uint16()],
	["relayFactor", (reader) => Math.min(reader.uint(), RELAYS_MAX)],
	["source", text],
	["timeoutMs", (reader) => reader.uint() / NS_PER_MS]
];
const RESPONSE_VALUES = [
	["flags", uint32],
	["from", text],
	["id", uint32],
	["time", readTime],
	["payload", bytes]
];
function decodeQuery(message) {
	const query = {
		time: 0,
		id: 0,
		name: "",
		addr: EMPTY,
		port: 0,
		flags: 0,
		filters: [],
		payload: EMPTY,
		relayFactor: 0,
		source: "",
		timeoutMs: 0
	};
	readFields(message, QUERY, (field, reader) => {
		const [name, read] = QUERY_VALUES[field];
		Object.assign(query, { [name]: read(reader) });
	});
	return query;
}
function decodeQueryResponse(message) {
	const response = {
		time: 0,
		id: 0,
		from: "",
		flags: 0,
		payload: void 0
	};
	readFields(message, RESPONSE, (field, reader) => {
		const [name, read] = RESPONSE_VALUES[field];
		Object.assign(response, { [name]: read(reader) });
	});
	return response;
}
function encodeQueryResponse(response) {
	return encode(SerfType.queryResponse, RESPONSE, [
		(w) => w.uint(response.flags),
		(w) => w.str(utf8(response.from)),
		(w) => w.uint(response.id),
		(w) => w.uint(response.time),
		(w) => response.payload === void 0 ? w.nil() : w.str(response.payload)
	]);
}
function decodeRelay(message) {
	const reader = new MsgpackReader();
	reader.reset(message, 1);
	let host = "";
	let port = 0;
	let name = "";
	readMap(reader, RELAY, (field) => {
		if (field === 1) name = utf8Text(reader.view());
		else readMap(reader, UDP_ADDRESS, (part) => {
			if (part === 0) host = ipText(reader.view()) ?? "";
			else if (part === 1) port = reader.uint16();
			else reader.skip();
		});
	});
	return {
		to: {
			host,
			port
		},
		name,
		message: message.slice(reader.at)
	};
}
function encodeRelay({ to, name, message }) {
	const writer = new MsgpackWriter(128 + message.length);
	writer.byte(SerfType.relay);
	writeMap(writer, RELAY, [(w) => writeMap(w, UDP_ADDRESS, [
		(a) => a.str(ipBytes(to.host) ?? EMPTY),
		(a) => a.uint(to.port),
		(a) => a.str(EMPTY)
	]), (w) => w.str(utf8(name))]);
	writer.raw(message);
	return writer.copy();
}
const MEMBER_STATUS = {
	alive: 1,
	suspect: 1,
	left: 3,
	dead: 4
};
function encodeConflictResponse(member) {
	const [pmin = 0, pmax = 0, pcur = 0, dmin = 0, dmax = 0, dcur = 0] = member.protocol;
	return encode(SerfType.conflictResponse, MEMBER, [
		(w) => w.str(ipBytes(member.address.host) ?? new Uint8Array(0)),
		(w) => w.uint(dcur),
		(w) => w.uint(dmax),
		(w) => w.uint(dmin),
		(w) => w.str(utf8(member.name)),
		(w) => w.uint(member.address.port),
		(w) => w.uint(pcur),
		(w) => w.uint(pmax),
		(w) => w.uint(pmin),
		(w) => w.uint(MEMBER_STATUS[member.state]),
		(w) => writeStrings(w, member.tags)
	]);
}
function readList(reader) {
	const list = [];
	for (let left = reader.arrayHeader(); left > 0; left--) {
		const element = reader.view();
		if (list.length <= 16) list.push(new Uint8Array(element));
	}
	return list;
}
function writeStrings(writer, strings) {
	const entries = Object.entries(strings).map(([key, value]) => [utf8(key), utf8(value)]);
	entries.sort(([a], [b]) => compareBytes(a, b));
	writer.mapHeader(entries.length);
	for (const [key, value] of entries) {
		writer.str(key);
		writer.str(value);
	}
}
// src/serf/regexp-parser.ts
const MAX_PATTERN = 256;
var UnsupportedPattern = class extends Error {
	name = "UnsupportedPattern";
};
function parsePattern(pattern) {
	return new Parser(pattern).parse();
}
const DIGIT = (c) => c >= "0" && c <= "9";
const WORD = (c) => /^[0-9A-Za-z_]$/.test(c);
const SPACE = (c) => "	\n\f\r ".includes(c);
const CLASSES = {
	d: DIGIT,
	w: WORD,
	s: SPACE,
	D: (c) => !DIGIT(c),
	W: (c) => !WORD(c),
	S: (c) => !SPACE(c)
};
const CONTROLS = {
	a: "\x07",
	f: "\f",
	n: "\n",
	r: "\r",
	t: "	",
	v: "\v"
};
const atStart = (before) => before === "";
const atEnd = (_, after) => after === "";
const atWordEdge = (before, after) => WORD(before) !== WORD(after);
const ASSERTIONS = {
	A: atStart,
	z: atEnd,
	b: atWordEdge,
	B: (before, after) => !atWordEdge(before, after)
};
var Parser = class {
	#chars;
	#at = 0;
	#ignoreCase = false;
	constructor(pattern) {
		this.#chars = [...pattern];
		if (this.#chars.length > MAX_PATTERN) throw new UnsupportedPattern("too long");
	}
	parse() {
		this.#ignoreCase = this.#take("(?i)");
		const tree = this.#choice();
		if (this.#at < this.#chars.length) throw new UnsupportedPattern("unexpected )");
		return tree;
	}
	#choice() {
		const options = [this.#sequence()];
		while (this.#take("|")) options.push(this.#sequence());
		return options.length === 1 ? options[0] : {
			kind: "choice",
			options
		};
	}
	#sequence() {
		const parts = [];
		while (this.#at < this.#chars.length && !this.#sees("|") && !this.#sees(")")) parts.push(this.#repeated());
		return {
			kind: "sequence",
			parts
		};
	}
	#repeated() {
		const part = this.#atom();
		const count = this.#quantifier();
		if (count === void 0) return part;
		this.#take("?");
		if (this.#quantifier() !== void 0) throw new UnsupportedPattern("quantifier after a quantifier");
		return {
			kind: "repeat",
			part,
			...count
		};
	}
	#quantifier() {
		if (this.#take("*")) return {
			min: 0,
			max: Number.POSITIVE_INFINITY
		};
		if (this.#take("+")) return {
			min: 1,
			max: Number.POSITIVE_INFINITY
		};
		if (this.#take("?")) return {
			min: 0,
			max: 1
		};
		const count = /^\{(\d{1,4})(?:(,)(\d{0,4}))?\}/.exec(this.#chars.slice(this.#at, this.#at + 11).join(""));
		if (count === null) return void 0;
		this.#at += count[0].length;
		const min = Number(count[1]);
		const max = count[2] === void 0 ? min : count[3] === "" ? Number.POSITIVE_INFINITY : Number(count[3]);
		if (min > max) throw new UnsupportedPattern("repetition out of order");
		return {
			min,
			max
		};
	}
	#atom() {
		const char = this.#next();
		switch (char) {
			case "(": return this.#group();
			case "[": return {
				kind: "char",
				test: this.#class()
			};
			case ".": return {
				kind: "char",
				test: (c) => c !== "\n"
			};
			case "^": return {
				kind: "assert",
				test: atStart
			};
			case "$": return {
				kind: "assert",
				test: atEnd
			};
			case "*":
			case "+":
			case "?": throw new UnsupportedPattern("quantifier after nothing");
			case "\\": {
				const escaped = this.#next();
				const test = ASSERTIONS[escaped];
				if (test !== void 0) return {
					kind: "assert",
					test
				};
				return {
					kind: "char",
					test: CLASSES[escaped] ?? this.#oneOf(literalEscape(escaped))
				};
			}
			default: return {
				kind: "char",
				test: this.#oneOf(char)
			};
		}
	}
	#group() {
		if (this.#take("?P<")) while (this.#next() !== ">");
		else if (this.#sees("?") && !this.#take("?:")) throw new UnsupportedPattern("flags of a group");
		const inner = this.#choice();
		if (!this.#take(")")) throw new UnsupportedPattern("missing )");
		return inner;
	}
	#class() {
		const negated = this.#take("^");
		const tests = [];
		while (tests.length === 0 || !this.#sees("]")) {
			if (this.#sees("[:")) throw new UnsupportedPattern("POSIX class");
			tests.push(this.#classMember());
		}
		this.#at++;
		return (c) => tests.some((test) => test(c)) !== negated;
	}
	#classMember() {
		const named = this.#sees("\\") ? CLASSES[this.#chars[this.#at + 1] ?? ""] : void 0;
		if (named !== void 0) {
			this.#at += 2;
			return named;
		}
		const low = this.#classChar();
		if (!this.#sees("-") || this.#sees("-]")) return this.#oneOf(low);
		this.#at++;
		const high = this.#classChar();
		if (codePoint(low) > codePoint(high)) throw new UnsupportedPattern("range out of order");
		return this.#folded((c) => codePoint(c) >= codePoint(low) && codePoint(c) <= codePoint(high));
	}
	#classChar() {
		const char = this.#next();
		return char === "\\" ? literalEscape(this.#next()) : char;
	}
	#oneOf(char) {
		return this.#folded((c) => c === char);
	}
	#folded(test) {
		return this.#ignoreCase ? (c) => test(c) || test(c.toLowerCase()) || test(c.toUpperCase()) : test;
	}
	#next() {
		const char = this.#chars[this.#at++];
		if (char === void 0) throw new UnsupportedPattern("ends too early");
		return char;
	}
	#sees(text) {
		for (let i = 0; i < text.length; i++) if (this.#chars[this.#at + i] !== text[i]) return false;
		return true;
	}
	#take(text) {
		if (!this.#sees(text)) return false;
		this.#at += text.length;
		return true;
	}
};
function literalEscape(char) {
	const control = CONTROLS[char];
	if (control !== void 0) return control;
	if (WORD(char) || codePoint(char) > 127) throw new UnsupportedPattern(`escape \\${char}`);
	return char;
}
function codePoint(char) {
	return char.codePointAt(0);
}
// src/serf/regexp.ts
const MAX_PROGRAM = 1e3;
function matches(pattern, text) {
	return run(compile(parsePattern(pattern)), [...text]);
}
function compile(tree) {
	const program = [];
	let work = 0;
	const emit = (node) => {
		if (++work > MAX_PROGRAM) throw new UnsupportedPattern("too large");
		switch (node.kind) {
			case "char":
			case "assert":
				program.push(node);
				return;
			case "sequence":
				for (const part of node.parts) emit(part);
				return;
			case "choice":
				emitChoice(node.options);
				return;
			case "repeat": emitRepeat(node.part, node.min, node.max);
		}
	};
	const jump = (...to) => {
		program.push({
			kind: "jump",
			to
		});
		return to;
	};
	const emitChoice = (options) => {
		const starts = jump();
		const ends = [];
		for (const option of options) {
			starts.push(program.length);
			emit(option);
			ends.push(jump());
		}
		for (const end of ends) end.push(program.length);
	};
	const emitRepeat = (part, min, max) => {
		for (let i = 0; i < min; i++) emit(part);
		if (max === Number.POSITIVE_INFINITY) {
			const loop = program.length;
			const exit = jump(loop + 1);
			emit(part);
			jump(loop);
			exit.push(program.length);
			return;
		}
		const exits = [];
		for (let i = min; i < max; i++) {
			exits.push(jump(program.length + 1));
			emit(part);
		}
		for (const exit of exits) exit.push(program.length);
	};
	emit(tree);
	return program;
}
function run(program, text) {
	const reached = new Uint32Array(program.length);
	let waiting = [];
	for (let at = 0; at <= text.length; at++) {
		const before = text[at - 1] ?? "";
		const after = text[at] ?? "";
		const next = [];
		const entered = [...waiting, 0];
		for (let step = entered.pop(); step !== void 0; step = entered.pop()) {
			if (step === program.length) return true;
			if (reached[step] === at + 1) continue;
			reached[step] = at + 1;
			const instruction = program[step];
			if (instruction.kind === "jump") entered.push(...instruction.to);
			else if (instruction.kind === "char") {
				if (after !== "" && instruction.test(after)) next.push(step + 1);
			} else if (instruction.test(before, after)) entered.push(step + 1);
		}
		waiting = next;
	}
	return false;
}
// src/serf/filters.ts
const FilterType = {
	nodes: 0,
	tag: 1
};
const TAG_FILTER = fieldNames("Expr", "Tag");
function judgeFilters(filters, self) {
	if (filters.length > 16) return "unreadable";
	try {
		return filters.every((filter) => filterMatches(filter, self)) ? "match" : "no-match";
	} catch (error) {
		if (error instanceof WireError || error instanceof UnsupportedPattern) return "unreadable";
		throw error;
	}
}
function filterMatches(filter, self) {
	const reader = new MsgpackReader();
	reader.reset(filter);
	const type = reader.byte();
	if (type === FilterType.nodes) {
		for (let left = reader.arrayHeader(); left > 0; left--) if (utf8Text(reader.view()) === self.name) return true;
		return false;
	}
	if (type !== FilterType.tag) throw new WireError("unknown-type", `filter of type ${type}`);
	let pattern = "";
	let tag = "";
	let field = -1;
	for (let left = reader.mapHeader(); left > 0; left--) {
		field = reader.key(TAG_FILTER, field + 1);
		if (field === 0) pattern = utf8Text(reader.view());
		else if (field === 1) tag = utf8Text(reader.view());
		else reader.skip();
	}
	return matches(pattern, Object.hasOwn(self.tags, tag) ? self.tags[tag] : "");
}
// src/serf/key-messages.ts
const KEY_REQUEST = fieldNames("Key");
const KEY_RESPONSE = fieldNames("Keys", "Message", "PrimaryKey", "Result");
function decodeKeyRequest(payload) {
	let key = new Uint8Array(0);
	if (payload[0] !== SerfType.keyRequest) throw new WireError("unknown-type", `a key request of type ${payload[0]}`);
	readFields(payload, KEY_REQUEST, (_, reader) => {
		key = new Uint8Array(reader.view());
	});
	return key;
}
function encodeKeyResponse({ keys, message, primary, done }) {
	return encode(SerfType.keyResponse, KEY_RESPONSE, [
		(w) => {
			if (keys.length === 0) w.nil();
			else w.arrayHeader(keys.length);
			for (const key of keys) w.str(utf8(base64(key)));
		},
		(w) => w.str(utf8(message)),
		(w) => w.str(utf8(base64(primary))),
		(w) => w.bool(done)
	]);
}
function base64(bytes) {
	return Buffer.from(bytes).toString("base64");
}
// src/serf/keys.ts
const NOT_ENCRYPTED = "No keyring to modify (encryption not enabled)";
const NO_KEYS = "Keyring is empty (encryption not enabled)";
const BAD_SIZE = "key size must be 16, 24 or 32 bytes";
const NOT_INSTALLED = "Requested key is not in the keyring";
const IS_PRIMARY = "Removing the primary key is not allowed";
function answerKeyQuery(name, payload, keyring) {
	switch (name) {
		case "_serf_list-keys": return keyring === void 0 ? refusal(NO_KEYS) : keyList(keyring);
		case "_serf_install-key": return changed(payload, keyring, install);
		case "_serf_use-key": return changed(payload, keyring, use);
		case "_serf_remove-key": return changed(payload, keyring, remove);
		default: return;
	}
}
function changed(payload, keyring, change) {
	if (keyring === void 0) return refusal(NOT_ENCRYPTED);
	const message = change(keyring, decodeKeyRequest(payload));
	return message === void 0 ? encodeKeyResponse({
		keys: [],
		message: "",
		primary: EMPTY,
		done: true
	}) : refusal(message);
}
function install(keyring, key) {
	if (![
		16,
		24,
		32
	].includes(key.length)) return BAD_SIZE;
	try {
		keyring.add(key);
	} catch (error) {
		if (!(error instanceof RangeError)) throw error;
		return error.message;
	}
}
function use(keyring, key) {
	if (!has(keyring, key)) return NOT_INSTALLED;
	keyring.use(key);
}
function remove(keyring, key) {
	if (sameBytes(keyring.keys[0], key)) return IS_PRIMARY;
	keyring.remove(key);
}
function has(keyring, key) {
	return keyring.keys.some((own) => sameBytes(own, key));
}
function keyList({ keys }) {
	return encodeKeyResponse({
		keys,
		message: "",
		primary: keys[0],
		done: true
	});
}
function refusal(message) {
	return encodeKeyResponse({
		keys: [],
		message,
		primary: EMPTY,
		done: false
	});
}
// src/serf/messages.ts
const INTENT = fieldNames("LTime", "Node", "Prune");
const EVENT = fieldNames("CC", "LTime", "Name", "Payload");
const STATE = fieldNames("EventLTime", "Events", "LTime", "LeftMembers", "QueryLTime", "StatusLTimes");
const STATE_EVENTS = fieldNames("Events", "LTime");
const STATE_EVENT = fieldNames("Name", "Payload");
function decodeIntent(message) {
	let time = 0;
	let node = "";
	let prune = false;
	readFields(message, INTENT, (field, reader) => {
		if (field === 0) time = readTime(reader);
		else if (field === 1) node = utf8Text(reader.view());
		else prune = reader.bool();
	});
	return prune ? {
		time,
		node,
		prune
	} : {
		time,
		node
	};
}
function encodeJoin({ time, node }) {
	return encode(SerfType.join, INTENT.slice(0, 2), [(w) => w.uint(time), (w) => w.str(utf8(node))]);
}
function encodeLeave({ time, node, prune = false }) {
	return encode(SerfType.leave, INTENT, [
		(w) => w.uint(time),
		(w) => w.str(utf8(node)),
		(w) => w.bool(prune)
	]);
}
function decodeUserEvent(message) {
	const event = {
		time: 0,
		name: "",
		payload: EMPTY
	};
	readFields(message, EVENT, (field, reader) => {
		if (field === 0) reader.skip();
		else if (field === 1) event.time = readTime(reader);
		else if (field === 2) event.name = utf8Text(reader.view());
		else event.payload = new Uint8Array(reader.view());
	});
	return event;
}
function decodeState(message) {
	const state = {
		memberTime: 0,
		eventTime: 0,
		queryTime: 0
	};
	const statusTimes = new Map();
	const left = [];
	const events = [];
	readFields(message, STATE, (field, reader) => {
		switch (field) {
			case 0:
				state.eventTime = readTime(reader);
				break;
			case 1:
				for (let slots = reader.arrayHeader(); slots > 0; slots--) readEvents(reader, events);
				break;
			case 2:
				state.memberTime = readTime(reader);
				break;
			case 3:
				for (let names = reader.arrayHeader(); names > 0; names--) left.push(utf8Text(reader.view()));
				break;
			case 4:
				state.queryTime = readTime(reader);
				break;
			case 5: for (let names = reader.mapHeader(); names > 0; names--) statusTimes.set(utf8Text(reader.view()), readTime(reader));
		}
	});
	return {
		...state,
		statusTimes,
		left,
		events
	};
}
function readEvents(reader, events) {
	const found = [];
	let time = 0;
	readMap(reader, STATE_EVENTS, (field) => {
		if (field === 1) time = readTime(reader);
		else for (let left = reader.arrayHeader(); left > 0; left--) found.push(readEvent(reader));
	});
	for (const event of found) events.push({
		time,
		...event
	});
}
function readEvent(reader) {
	const event = {
		name: "",
		payload: EMPTY
	};
	readMap(reader, STATE_EVENT, (field) => {
		if (field === 0) event.name = utf8Text(reader.view());
		else event.payload = new Uint8Array(reader.view());
	});
	return event;
}
function encodeState(state) {
	const strings = (w, names) => {
		w.arrayHeader(names.length);
		for (const name of names) w.str(utf8(name));
	};
	return encode(SerfType.pushPull, STATE, [
		(w) => w.uint(state.eventTime),
		(w) => {
			w.arrayHeader(state.events.length);
			for (const event of state.events) writeEvent(w, event);
		},
		(w) => w.uint(state.memberTime),
		(w) => strings(w, state.left),
		(w) => w.uint(state.queryTime),
		(w) => {
			w.mapHeader(state.statusTimes.size);
			for (const [name, time] of state.statusTimes) {
				w.str(utf8(name));
				w.uint(time);
			}
		}
	]);
}
function writeEvent(writer, { time, name, payload }) {
	writeMap(writer, STATE_EVENTS, [(w) => {
		w.arrayHeader(1);
		writeMap(w, STATE_EVENT, [(e) => e.str(utf8(name)), (e) => e.str(payload)]);
	}, (w) => w.uint(time)]);
}
// src/serf/recent.ts
const SLOTS = 512;
const PER_SLOT = 128;
var RecentMessages = class {
	slots = new Array(SLOTS);
	note(time, hash, now) {
		if (time + SLOTS < now) return false;
		const index = time % SLOTS;
		const slot = this.slots[index];
		if (slot === void 0 || slot.time < time) {
			this.slots[index] = {
				time,
				hashes: [hash]
			};
			return true;
		}
		if (slot.time > time || slot.hashes.length >= PER_SLOT || slot.hashes.includes(hash)) return false;
		slot.hashes.push(hash);
		return true;
	}
};
// src/serf/node.ts
var SerfClocks = class {
	members = new LamportClock();
	events = new LamportClock();
	queries = new LamportClock();
};
var SerfNode = class {
	clocks;
	counters = {
		intentsReceived: 0,
		userEventsReceived: 0,
		queriesReceived: 0,
		rebroadcasts: 0,
		acksSent: 0,
		votesSent: 0,
		keyAnswersSent: 0,
		leavesRefuted: 0,
		relayed: 0,
		ignored: {
			malformed: 0,
			"unknown-type": 0,
			relay: 0,
			"query-response": 0,
			repeated: 0,
			"unreadable-filter": 0,
			"bad-address": 0
		}
	};
	recent = {
		members: new RecentMessages(),
		events: new RecentMessages(),
		queries: new RecentMessages()
	};
	#host;
	constructor(clocks) {
		this.clocks = clocks;
	}
	attach(host) {
		this.#host = host;
	}
	get host() {
		if (this.#host === void 0) throw new Error("the delegate is used before it is attached");
		return this.#host;
	}
	get self() {
		return this.host.self;
	}
	isNew(kind, time, hash) {
		const clock = this.clocks[kind];
		clock.witness(time);
		const isNew = this.recent[kind].note(time, hash, clock.time);
		if (!isNew) this.ignore("repeated");
		return isNew;
	}
	spread(body) {
		this.counters.rebroadcasts++;
		this.host.broadcast(new Uint8Array(body));
	}
	ignore(reason) {
		this.counters.ignored[reason]++;
	}
};
// src/serf/first-release.ts
const INTENT_KEY$1 = "serf-intent";
var FirstReleaseDelegate = class {
	#node = new SerfNode(new SerfClocks());
	#statusTime = 0;
	#leaving = false;
	attach(host) {
		this.#node.attach(host);
	}
	userMessage(body) {
		unlessMalformed(() => {
			switch (body[0]) {
				case SerfType.leave:
				case SerfType.join:
					this.#intent(body);
					break;
				case SerfType.userEvent:
					if (this.#node.isNew("events", decodeUserEvent(body).time, xxHash32(body))) this.#node.spread(body);
					break;
				case SerfType.query: this.#query(body);
			}
		});
	}
	localState() {
		const { clocks, self } = this.#node;
		return encodeState({
			memberTime: clocks.members.time,
			eventTime: clocks.events.time,
			queryTime: clocks.queries.time,
			statusTimes: new Map([[self.name, this.#statusTime]]),
			left: [],
			events: []
		});
	}
	remoteState(body, join) {
		if (body[0] !== SerfType.pushPull) return;
		unlessMalformed(() => {
			const { clocks, self } = this.#node;
			const { memberTime, eventTime, queryTime, left, statusTimes } = decodeState(body);
			clocks.members.witness(memberTime - 1);
			clocks.events.witness(eventTime - 1);
			clocks.queries.witness(queryTime - 1);
			const hasLeft = left.includes(self.name);
			const statusTime = (statusTimes.get(self.name) ?? 0) + (hasLeft ? 1 : 0);
			clocks.members.witness(statusTime);
			if (join && this.#statusTime === 0) this.#announce();
			else if (hasLeft || statusTime > this.#statusTime) this.#refuteLeave(statusTime);
		});
	}
	leaving() {
		this.#leaving = true;
		const { clocks, host, self } = this.#node;
		this.#statusTime = clocks.members.take();
		host.broadcast(encodeLeave({
			time: this.#statusTime,
			node: self.name
		}), INTENT_KEY$1);
	}
	#intent(body) {
		const node = this.#node;
		const { time, node: name } = decodeIntent(body);
		const isNew = node.isNew("members", time, xxHash32(body));
		if (name !== node.self.name) {
			if (isNew) node.spread(body);
		} else if (body[0] === SerfType.leave) this.#refuteLeave(time);
	}
	#refuteLeave(time) {
		if (time >= this.#statusTime) this.#announce();
	}
	#announce() {
		if (this.#leaving) return;
		const { clocks, host, self } = this.#node;
		this.#statusTime = clocks.members.take();
		host.broadcast(encodeJoin({
			time: this.#statusTime,
			node: self.name
		}), INTENT_KEY$1);
	}
	#query(body) {
		const node = this.#node;
		const query = decodeQuery(body);
		if (!node.isNew("queries", query.time, xxHash32(body))) return;
		if ((query.flags & QueryFlag.noBroadcast) === 0) node.spread(body);
		const host = ipText(query.addr);
		if (judgeFilters(query.filters, node.self) !== "match" || host === void 0 || query.port === 0) return;
		const to = {
			host,
			port: query.port
		};
		const { time, id } = query;
		const send = (response) => node.host.send(to, encodeQueryResponse({
			time,
			id,
			from: node.self.name,
			...response
		}));
		if ((query.flags & QueryFlag.ack) !== 0) send({
			flags: QueryFlag.ack,
			payload: void 0
		});
		const payload = this.#reply(query);
		if (payload !== void 0) send({
			flags: 0,
			payload
		});
	}
	#reply({ name, payload }) {
		if (name !== "_serf_conflict") return answerKeyQuery(name, payload, void 0);
		const { host, self } = this.#node;
		const claimed = utf8Text(payload);
		const member = claimed === self.name ? void 0 : host.member(claimed);
		return member && encodeConflictResponse(member);
	}
};
function unlessMalformed(handle) {
	try {
		handle();
	} catch (error) {
		if (!(error instanceof WireError)) throw error;
	}
}
// src/serf/intents.ts
const INTENT_KEY = "serf-intent";
var Intents = class {
	#node;
	statusTime = 0;
	isRepeated = false;
	isLeaving = false;
	constructor(node) {
		this.#node = node;
	}
	receive(body) {
		const node = this.#node;
		node.counters.intentsReceived++;
		const { time, node: name, prune = false } = decodeIntent(body);
		const isNew = node.isNew("members", time, xxHash32(body));
		const isLeave = body[0] === SerfType.leave;
		if (name === node.self.name) {
			if (isLeave) this.#refuteLeave(time);
		} else if (isNew) {
			node.spread(body);
			if (isLeave) node.host.remove(name, prune);
		}
	}
	merge({ left, statusTimes }, join) {
		const node = this.#node;
		const { name } = node.self;
		const hasLeft = left.includes(name);
		const statusTime = (statusTimes.get(name) ?? 0) + (hasLeft ? 1 : 0);
		node.clocks.members.witness(statusTime);
		for (const other of left) if (other !== name) node.host.remove(other, false);
		if (join && this.statusTime === 0) {
			this.#announce();
			return true;
		}
		if (hasLeft || statusTime > this.statusTime) this.#refuteLeave(statusTime);
		else if (statusTime > 0 && statusTime === this.statusTime && !this.isRepeated) {
			this.#announce();
			this.isRepeated = true;
		}
		return false;
	}
	prune({ statusTimes }, dead) {
		const { clocks, host, self } = this.#node;
		if (!statusTimes.has(self.name)) return;
		for (const name of dead) {
			if (statusTimes.has(name) || host.member(name)?.state !== "dead") continue;
			host.broadcast(encodeLeave({
				time: clocks.members.take(),
				node: name,
				prune: true
			}));
			host.remove(name, true);
		}
	}
	leaving() {
		this.isLeaving = true;
		const { clocks, host, self } = this.#node;
		this.statusTime = clocks.members.take();
		host.broadcast(encodeLeave({
			time: this.statusTime,
			node: self.name
		}), INTENT_KEY);
	}
	removed(name) {
		const { clocks, host } = this.#node;
		host.broadcast(encodeLeave({
			time: clocks.members.take(),
			node: name
		}));
	}
	#refuteLeave(time) {
		if (this.isLeaving || time < this.statusTime) return;
		this.#node.counters.leavesRefuted++;
		this.#announce();
	}
	#announce() {
		if (this.isLeaving) return;
		const { clocks, host, self } = this.#node;
		this.isRepeated = false;
		this.statusTime = clocks.members.take();
		host.broadcast(encodeJoin({
			time: this.statusTime,
			node: self.name
		}), INTENT_KEY);
	}
};
// src/serf/queries.ts
const QUERY_BYTES_MAX = 1024;
const INTERNAL_PREFIX = "_serf_";
var Queries = class {
	#node;
	#keyring;
	#listener;
	constructor(node, keyring, listener) {
		this.#node = node;
		this.#keyring = keyring;
		this.#listener = listener;
	}
	receive(body) {
		const node = this.#node;
		node.counters.queriesReceived++;
		const query = decodeQuery(body);
		if (!node.isNew("queries", query.time, query.id)) return;
		if ((query.flags & QueryFlag.noBroadcast) === 0) node.spread(body);
		if (query.source === node.self.name && query.name !== CONFLICT) return;
		const verdict = judgeFilters(query.filters, node.self);
		if (verdict === "unreadable") node.ignore("unreadable-filter");
		if (verdict !== "match") return;
		const host = ipText(query.addr) ?? "";
		const asker = node.host.memberAt({
			host,
			port: query.port
		});
		if (asker === void 0) node.ignore("bad-address");
		else this.#answer(query, asker);
	}
	respond(body) {
		if (!this.#listener?.answered(decodeQueryResponse(body))) this.#node.ignore("query-response");
	}
	relay(body) {
		const node = this.#node;
		const { to, message } = decodeRelay(body);
		if (message[0] !== SerfType.queryResponse || node.host.memberAt(to) === void 0) {
			node.ignore("relay");
			return;
		}
		node.counters.relayed++;
		node.host.send(to, message);
	}
	#answer(query, asker) {
		const { counters, host, self } = this.#node;
		const relays = query.relayFactor > 0 ? host.others(query.relayFactor, asker.name) : [];
		const packets = (flags, payload) => answerPackets({
			time: query.time,
			id: query.id,
			from: self.name,
			flags,
			payload
		}, asker, relays);
		const send = (all) => {
			for (const { to, body } of all) host.send(to, body);
		};
		if ((query.flags & QueryFlag.ack) !== 0) {
			counters.acksSent++;
			send(packets(QueryFlag.ack, void 0));
		}
		const { name, payload, time, timeoutMs } = query;
		if (name.startsWith("_serf_")) {
			const response = this.#reply(query);
			if (response !== void 0) send(packets(0, response));
			return;
		}
		const answer = (response) => packets(0, response);
		this.#listener?.asked({
			name,
			payload,
			time,
			timeoutMs,
			from: asker.name,
			answer
		});
	}
	#reply({ name, payload }) {
		if (name === CONFLICT) {
			const vote = this.#conflictVote(utf8Text(payload));
			if (vote !== void 0) this.#node.counters.votesSent++;
			return vote;
		}
		const answer = answerKeyQuery(name, payload, this.#keyring);
		if (answer !== void 0) this.#node.counters.keyAnswersSent++;
		return answer;
	}
	#conflictVote(name) {
		const { host, self } = this.#node;
		const member = name === self.name ? host.nameHolder : host.member(name);
		return member && encodeConflictResponse(member);
	}
};
const CONFLICT = `${INTERNAL_PREFIX}conflict`;
function answerPackets(response, asker, relays) {
	const message = encodeQueryResponse(response);
	if (message.length > 1024) throw new RangeError(`an answer of ${message.length} bytes is longer than the ${QUERY_BYTES_MAX} that Serf allows`);
	const body = encodeRelay({
		to: asker.address,
		name: asker.name,
		message
	});
	const copies = body.length > 1024 ? [] : relays.map(({ address }) => ({
		to: address,
		body
	}));
	return [{
		to: asker.address,
		body: message
	}, ...copies];
}
// src/serf/delegate.ts
var NodeSerfDelegate = class {
	node;
	intents;
	#queries;
	history = new EventHistory();
	#listener;
	constructor({ keyring, clocks = new SerfClocks(), listener }) {
		this.node = new SerfNode(clocks);
		this.intents = new Intents(this.node);
		this.#queries = new Queries(this.node, keyring, listener);
		this.#listener = listener;
	}
	get counters() {
		return this.node.counters;
	}
	attach(host) {
		this.node.attach(host);
	}
	userMessage(body, from) {
		this.#guard(() => {
			switch (body[0]) {
				case SerfType.leave:
				case SerfType.join:
					this.intents.receive(body);
					break;
				case SerfType.userEvent:
					this.#userEvent(body, from);
					break;
				case SerfType.query:
					this.#queries.receive(body);
					break;
				case SerfType.queryResponse:
					this.#queries.respond(body);
					break;
				case SerfType.relay:
					this.#queries.relay(body);
					break;
				default: this.node.ignore("unknown-type");
			}
		});
	}
	localState(_join) {
		const { clocks, self } = this.node;
		return encodeState({
			memberTime: clocks.members.time,
			eventTime: clocks.events.time,
			queryTime: clocks.queries.time,
			statusTimes: new Map([[self.name, this.intents.statusTime]]),
			left: [],
			events: this.history.at(clocks.events.time)
		});
	}
	remoteState(body, join, dead = []) {
		if (body.length === 0) return;
		this.#guard(() => {
			if (body[0] !== SerfType.pushPull) {
				this.node.ignore("unknown-type");
				return;
			}
			const state = decodeState(body);
			const { clocks } = this.node;
			clocks.members.witness(state.memberTime - 1);
			clocks.events.witness(state.eventTime - 1);
			clocks.queries.witness(state.queryTime - 1);
			const isHistory = this.intents.merge(state, join);
			this.intents.prune(state, dead);
			for (const event of state.events) if (this.#note(event) && !isHistory) this.#listener?.heard(event);
		});
	}
	leaving() {
		this.intents.leaving();
	}
	removed(name) {
		this.intents.removed(name);
	}
	#userEvent(body, from) {
		const node = this.node;
		node.counters.userEventsReceived++;
		const event = decodeUserEvent(body);
		if (!this.#note(event)) return;
		node.spread(body);
		if (!(from !== void 0 && sameAddress(from, node.self.address))) this.#listener?.heard(event);
	}
	#note(event) {
		if (!this.node.isNew("events", event.time, xxHash32(event.payload, xxHash32(utf8(event.name))))) return false;
		this.history.add(event);
		return true;
	}
	#guard(handle) {
		try {
			handle();
		} catch (error) {
			if (!(error instanceof WireError)) throw error;
			this.node.ignore("malformed");
		}
	}
};
function createSerfDelegate(options = {}) {
	return new NodeSerfDelegate(options);
}
function createReplayDelegate(extensionVersion) {
	return extensionVersion === 1 ? new FirstReleaseDelegate() : createSerfDelegate();
}
export { JournalError, Replay, createReplayDelegate };
