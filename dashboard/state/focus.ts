// Moves the keyboard focus and the scroll position. Each function waits until the current change has been rendered.

export function focus(selector: string): void {
	queueMicrotask(() => document.querySelector<HTMLElement>(selector)?.focus());
}

/** Scrolls to the heading of the selected member, unless it is in sight. */
export function revealMember(): void {
	requestAnimationFrame(() => document.querySelector('#inspected')?.scrollIntoView({ block: 'nearest' }));
}

/** Gives the focus to the view if `element` takes it along when it leaves the page. */
export function keepFocus(element: Element): void {
	requestAnimationFrame(() => {
		if (!element.isConnected && document.activeElement === document.body) focus('#main');
	});
}
