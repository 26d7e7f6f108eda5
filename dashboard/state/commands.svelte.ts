// Executes keyboard shortcuts.

import type { Dashboard } from './dashboard.svelte.ts';
import { focus, keepFocus } from './focus.ts';
import { type Action, Keyboard } from './keys.ts';
import { stepRange } from './route.ts';

const NOTE_MS = 2_500;

export class Commands {
	helpOpen = $state.raw(false);
	/** The text of the current toast notification. */
	note = $state.raw('');
	readonly #dashboard: Dashboard;
	readonly #keyboard = new Keyboard();
	#noteTimer: ReturnType<typeof setTimeout> | undefined;

	constructor(dashboard: Dashboard) {
		this.#dashboard = dashboard;
	}

	press(event: KeyboardEvent): void {
		const target = event.target instanceof HTMLElement ? event.target : undefined;
		if (target) keepFocus(target);
		if (event.defaultPrevented) return;
		const typing = target?.matches('input:not([type=range]), textarea, select, [contenteditable]') ?? false;
		// Let Space activate the focused control.
		if (event.key === ' ' && target?.matches('button, a, summary')) return;
		const letters = !typing && this.#dashboard.settings.letters;
		const action = this.#keyboard.press(event, event.timeStamp, letters);
		if (action === undefined || (this.helpOpen && action.do !== 'back' && action.do !== 'help')) return;
		event.preventDefault();
		this.#do(action);
	}

	/** Shows a toast notification. */
	notify(note: string): void {
		this.note = note;
		clearTimeout(this.#noteTimer);
		this.#noteTimer = setTimeout(() => {
			this.note = '';
		}, NOTE_MS);
	}

	#do(action: Action): void {
		const page = this.#dashboard;
		const { settings } = page;
		switch (action.do) {
			case 'find':
				focus('#find');
				break;
			case 'why':
				if (page.route.view !== 'overview') page.show('overview');
				focus('#why');
				break;
			case 'pause':
				page.togglePause();
				break;
			case 'theme':
				settings.theme = settings.theme === 'dark' ? 'light' : 'dark';
				break;
			case 'utc':
				settings.utc = !settings.utc;
				this.notify(settings.utc ? 'Times in UTC' : 'Times in local time zone');
				break;
			case 'copy':
				this.#copyLink();
				break;
			case 'help':
				this.helpOpen = !this.helpOpen;
				break;
			case 'back':
				this.#back();
				break;
			case 'problem':
				page.step(action.step);
				break;
			case 'range':
				page.go({ range: stepRange(page.route.range, action.step) });
				break;
			case 'view':
				page.show(action.view);
				break;
			default:
				action satisfies never;
		}
	}

	#copyLink(): void {
		const page = this.#dashboard;
		page.go({ member: page.selected });
		copyText(location.href).then(
			() => this.notify('Link copied'),
			() => this.notify('Clipboard access was denied.'),
		);
	}

	/** Handles Escape: each press dismisses one thing, innermost first. */
	#back(): void {
		const page = this.#dashboard;
		if (this.helpOpen) this.helpOpen = false;
		else if (document.activeElement instanceof HTMLInputElement) {
			focus('#main');
			page.go({ filter: '' });
		} else if (page.zoom) page.zoom = undefined;
		else if (page.route.filter !== '') page.go({ filter: '' });
		else if (page.route.member !== undefined) page.go({ member: undefined });
		else page.show('overview');
	}
}

/** Copies text to the clipboard. Rejects if the browser does not allow it. */
export async function copyText(text: string): Promise<void> {
	// The Clipboard API is unavailable over plain HTTP, which agents use; fall back to execCommand.
	if (navigator.clipboard) return navigator.clipboard.writeText(text);
	const area = document.createElement('textarea');
	area.value = text;
	area.className = 'unseen';
	document.body.append(area);
	area.select();
	const copied = document.execCommand('copy');
	area.remove();
	if (!copied) throw new Error('Clipboard access was denied.');
}
