// `sim` from the command line to its output, in this process: text, JSON, report, exit code.

import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { capturedStreams } from '../../test/support/captured-terminal.ts';
import { wordsOf } from '../../test/support/command-line.ts';
import { slowIt } from '../../test/support/slow.ts';
import { runCli } from '../cli/program.ts';
import { replay } from '../cli/replay.ts';
import { sim } from '../cli/sim.ts';
import { progressLine } from './progress.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-sim-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function run(line: string, options: { isTTY?: boolean; columns?: number } = {}) {
	const streams = capturedStreams(options);
	const code = await runCli(wordsOf(line), [sim, replay], { ...streams, env: { LANG: 'C.UTF-8' } });
	return { code, out: streams.out(), err: streams.err() };
}

describe('a run', () => {
	it('prints the seed, phases and measurements, and no progress if it is short', async () => {
		const { code, out, err } = await run('sim --nodes 8 --for 20s --crash n5@3s --weather calm --seed 7');
		expect([code, err]).toEqual([0, '']);
		const lines = out.split('\n');
		expect(lines[0]).toBe('seed 7   8 nodes   20.0s simulated   calm');
		expect(lines[1]).toBe('network  no loss, delay 0.2ms +0.1ms, 1 crash');
		expect(out).toMatch(/^safety {3}█{28} {2}20\.0s {3}.*0 violations$/m);
		expect(out).toMatch(/^liveness █{28} {2}healed: all members agreed after /m);
		expect(out).toMatch(/^crash to dead, all +p50 \d+ms +p99 \d+ms +max \d+ms +bound \S+ +ok$/m);
		expect(out).toMatch(/^false deaths +0 +ok$/m);
		expect(lines.at(-2)).toMatch(/^8 nodes behaved\. .* --weather calm --crash n5@3s --seed 7$/);
	});

	it('--json prints the results as one document', async () => {
		const { code, out, err } = await run('sim --nodes 6 --for 5s --seed 3 --json');
		const document = JSON.parse(out);
		expect([code, err]).toEqual([0, 'seed 3\n']);
		expect(document).toMatchObject({ schema: 1, seed: 3, ok: true, complete: true, violations: [], falseDeaths: 0 });
		const keys = 'stateHash drawn checks detection dissemination join falseSuspicions convergedMs packetsPerNodePerS';
		for (const key of [...keys.split(' '), 'bytesPerNodePerS', 'wallMs']) expect(document).toHaveProperty(key);
		expect(document.checks[0]).toMatchObject({ ok: true, violations: 0 });
	});

	it('is identical for the same seed and differs for another seed', async () => {
		const hash = async (seed: number): Promise<string> =>
			JSON.parse((await run(`sim --nodes 6 --for 5s --weather storm --seed ${seed} --json`)).out).stateHash;
		const first = await hash(5);
		expect(await hash(5)).toBe(first);
		expect(await hash(6)).not.toBe(first);
	});

	it('--until stops early and reports that', async () => {
		const { code, out } = await run('sim --nodes 4 --for 1m --until 3s --seed 1');
		expect(code).toBe(0);
		expect(out).toContain('liveness not checked: the run was stopped early');
		expect(out).toContain('4 nodes behaved until 3.000s');
	});

	it('--html writes a report', async () => {
		const path = join(directory, 'report.html');
		const { err } = await run(`sim --nodes 6 --for 5s --seed 2 --html ${path}`);
		expect(err).toBe(`report   ${path}\n`);
		expect(readFileSync(path, 'utf8')).toContain('<h1>6 nodes behaved.</h1>');
	});

	it.each(['--out', '--html'])('%s overwrites only its own earlier output', async (flag) => {
		const line = `sim --nodes 3 --for 2s --seed 2 ${flag}`;
		const [own, data, link] = [
			join(directory, `own${flag}`),
			join(directory, `data${flag}`),
			join(directory, `link${flag}`),
		];
		writeFileSync(own, '');
		for (let i = 0; i < 2; i++) expect((await run(`${line} ${own}`)).code).toBe(0);
		writeFileSync(data, '<!doctype html>');
		// On Windows, only privileged users can create symbolic links.
		const links = process.platform === 'win32' ? [] : [link];
		for (const each of links) symlinkSync(data, each);
		for (const path of [data, ...links, directory]) {
			const err = expect.stringContaining(`${flag} ${path}: exists and is not a longbow-mesh`);
			expect(await run(`${line} ${path}`)).toMatchObject({ code: 1, out: '', err });
		}
		expect(readFileSync(data, 'utf8')).toBe('<!doctype html>');
	});

	slowIt('--scenario reproduces a run from its --json output', async () => {
		const { out } = await run('sim --nodes 6 --for 8s --weather storm --seed 4 --json');
		const path = join(directory, 'scenario.json');
		writeFileSync(path, out);
		const again = await run(`sim --scenario ${path} --json`);
		expect(JSON.parse(again.out).stateHash).toBe(JSON.parse(out).stateHash);
		const text = await run(`sim --scenario ${path} --loss 0.2 --seed 5 --crash n5@1s`);
		expect(text.out).toMatch(/^seed 5 {3}6 nodes {3}8\.0s simulated {3}scenario\nnetwork {2}loss 20%,.* crash/);
		const [, word] = /longbow-mesh sim --scenario (.+) --loss 0\.2 --crash n5@1s --seed 5/.exec(text.out)!;
		expect([path, JSON.stringify(path)]).toContain(word);
	});

	slowIt('--out writes a deterministic journal of one host without affecting the run', async () => {
		const [first, second] = [join(directory, 'first.lbj'), join(directory, 'second.lbj')];
		const line = 'sim --nodes 5 --for 12s --weather cloud --crash n3@2s --seed 4 --json';
		const unrecorded = await run(line);
		const { code, out, err } = await run(`${line} --out ${first} --view n4`);
		expect(code).toBe(0);
		expect(JSON.parse(out).stateHash).toBe(JSON.parse(unrecorded.out).stateHash);
		expect(err).toBe(`seed 4\njournal  ${first}, the view of n4: longbow-mesh replay ${first} --why <member>\n`);
		await run(`${line} --out ${second} --view n4`);
		expect(readFileSync(second)).toEqual(readFileSync(first));
		const played = await run(`replay ${first} --until suspect:n3 --json`);
		expect(JSON.parse(played.out)).toMatchObject({ self: 'n4', reached: true });
		const end = JSON.parse((await run(`replay ${first} --json`)).out);
		expect(end).toMatchObject({ cut: false, ended: 'closed: the run is over', checkedInputs: end.inputs });
	});

	it('--out stops when the host crashes, and fails for a host that never starts', async () => {
		const path = join(directory, 'crashed.lbj');
		await run(`sim --nodes 3 --for 6s --weather calm --crash n2@3s --seed 4 --out ${path} --view n2`);
		const { out } = await run(`replay ${path} --json`);
		expect(JSON.parse(out)).toMatchObject({ self: 'n2', ended: 'closed: n2 has stopped' });
		const scenario = join(directory, 'late.json');
		writeFileSync(scenario, '{"weather":{"nodes":2},"history":[{"type":"join","at":4000,"hosts":["j0"]}]}');
		const late = await run(`sim --scenario ${scenario} --for 5s --until 2s --out ${path} --view j0`);
		expect([late.code, late.err]).toEqual([1, 'error: --view j0: this node did not start during the run\n']);
	});

	it('reports the file that could not be written', async () => {
		const { code, err } = await run(`sim --nodes 2 --for 1s --html ${join(directory, 'no', 'report.html')}`);
		expect(code).toBe(1);
		expect(err).toContain('report.html: cannot be written\n  ENOENT');
	});

	it('updates one progress line within the terminal width and clears it at the end', async () => {
		const { err } = await run('sim --nodes 6 --for 30s --seed 2', { isTTY: true, columns: 60 });
		const drawn = err.split('\r\x1b[K').map((line) => line.trimEnd());
		expect(drawn.length).toBeGreaterThan(1);
		expect(drawn.every((line) => line.length < 60)).toBe(true);
		expect(drawn.at(-1)).toBe('');
		expect(drawn[1]).toMatch(/^safety +[█░]{28} {2}1\.0s of 30\.0s/);
	});
});

describe('a sweep', () => {
	slowIt('prints one row per value and draws charts', async () => {
		const path = join(directory, 'curves.html');
		const { code, out, err } = await run(`sim --nodes 6 --for 40s --sweep loss=0..0.2:2 --seed 1 --html ${path}`);
		expect(code).toBe(0);
		const lines = out.trimEnd().split('\n');
		expect(lines[0]).toMatch(/^LOSS +CRASHES +SUSPECT P50 /);
		expect(lines.slice(1).map((line) => line.trim().split(/ +/).slice(0, 2))).toEqual([
			['0', '1'],
			['0.2', '1'],
		]);
		expect(err).toContain('2 runs: 40.0s each, 6 nodes, delay 0.2ms +0.1ms, a crash every 25.0s');
		expect(readFileSync(path, 'utf8')).toContain('<h1>Effect of loss</h1>');
	});

	it('--json includes every run', async () => {
		const { out } = await run('sim --for 5s --sweep nodes=3..4:2 --seed 1 --json');
		const { sweep, runs } = JSON.parse(out);
		expect([sweep, runs.map((each: { value: number; nodes: number }) => [each.value, each.nodes])]).toEqual([
			'nodes',
			[
				[3, 3],
				[4, 4],
			],
		]);
	});
});

describe('a seed search', () => {
	it('runs seeds until the time limit and prints the command to repeat it', async () => {
		const { code, out, err } = await run('sim --hunt 1s --weather calm --nodes 2 --for 1s --seed 5');
		expect(code).toBe(0);
		expect(err).toBe('seeds from 5, 1.0s each, no loss, delay 0.2ms +0.1ms, for 1.0s\n');
		expect(out).toMatch(/^\d+ runs? {3}.* simulated {3}/);
		expect(out).toMatch(/^mild weather +\d+ runs? +0 false deaths /m);
		expect(out).toMatch(/repeat the search: longbow-mesh sim .*--hunt 1s --seed 5\n$/);
	});

	it('--json reports the totals', async () => {
		const { out } = await run('sim --hunt 500ms --weather calm --nodes 2 --for 1s --seed 5 --json');
		const document = JSON.parse(out);
		expect(document).toMatchObject({ schema: 1, seed: 5, ok: true, failures: [], classes: { rough: { runs: 0 } } });
		expect(document.runs).toBe(document.classes.mild.runs);
		expect(document.converged.count).toBe(document.runs);
	});
});

describe('progress', () => {
	const at = { phase: 'safety', now: 60_000, until: 600_000, packets: 3_100_000, violations: 1 } as const;

	it('estimates the remaining time after three seconds', () => {
		expect(progressLine(at, 2_000)).toBe(
			'safety   ██░░░░░░░░░░░░░░░░░░░░░░░░░░  1m of 10m   30x real time   3.1 M packets   1 violation',
		);
		expect(progressLine(at, 6_000)).toMatch(/ {3}54\.0s to go$/);
	});
});
