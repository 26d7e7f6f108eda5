// Draws the Mermaid diagrams of a page. The library is large, so only pages with a diagram load it.

/** style.css sets the colours, so that they follow a change of the theme. */
async function drawDiagrams() {
	const { mermaid } = window;
	mermaid.initialize({
		startOnLoad: false,
		theme: 'neutral',
		fontFamily: 'system-ui, sans-serif',
		sequence: { mirrorActors: false, width: 110, height: 40, actorMargin: 30, diagramMarginX: 10 },
	});
	// typedoc hides the page until its navigation is built, and Mermaid fails if it cannot measure its text.
	window.app.showPage();
	await mermaid.run();
	// On a narrow screen, a diagram scrolls before its text becomes too small.
	for (const svg of document.querySelectorAll('.mermaid > svg'))
		svg.style.minWidth = `${svg.viewBox.baseVal.width * 0.6}px`;
	// Scrolls to the anchor again, because the diagrams have moved the text below them.
	document.getElementById(location.hash.slice(1))?.scrollIntoView();
}

if (document.querySelector('.mermaid')) {
	const script = document.createElement('script');
	script.src = `${document.documentElement.dataset.base}assets/mermaid.js`;
	script.addEventListener('load', drawDiagrams);
	document.head.append(script);
}
