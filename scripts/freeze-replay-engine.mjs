// Generates the engine that replays journal formats 1 and 2, from the last commit that wrote them.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rolldown } from 'rolldown';

const COMMIT = '5dd105c';
const ENTRY = `
export { JournalError } from './src/journal/journal-error.ts';
export { Replay } from './src/journal/replay.ts';
export { createReplayDelegate } from './src/serf/index.ts';
`;
/** A journal stores what the decoder of a stream has read, so a replay never calls the real one. */
const STREAM_DECODER = /^\tstreamDecoder\(.*?^\t}\n/ms;
const BANNER = `// @generated from commit ${COMMIT} by \`node scripts/freeze-replay-engine.mjs\`. Do not edit.\n`;

const root = join(import.meta.dirname, '..');
const tree = realpathSync(mkdtempSync(join(tmpdir(), 'longbow-engine-')));
try {
	execFileSync('git', ['archive', '--output', join(tree, 'tree.tar'), COMMIT, 'src', 'package.json'], { cwd: root });
	execFileSync('tar', ['-xf', 'tree.tar'], { cwd: tree });
	writeFileSync(join(tree, 'entry.ts'), ENTRY);
	const codec = join(tree, 'src/wire/codec.ts');
	writeFileSync(codec, readFileSync(codec, 'utf8').replace(STREAM_DECODER, ''));
	const bundle = await rolldown({ cwd: tree, input: 'entry.ts', platform: 'node', transform: { target: 'node26' } });
	// Not minified: format 2 contains the names of fields.
	const { output } = await bundle.generate({ comments: false });
	await bundle.close();
	writeFileSync(join(root, 'agent/playback/legacy/engine.generated.js'), BANNER + output[0].code);
} finally {
	rmSync(tree, { recursive: true, force: true });
}
