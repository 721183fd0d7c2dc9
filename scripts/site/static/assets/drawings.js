// Draws the ```mermaid blocks of a page. The theme would load Mermaid from a CDN, so the blocks have a class that it does not know.
mermaid.initialize({ startOnLoad: false });
mermaid.run({ querySelector: ".drawing" }).then(() => {
  for (const svg of document.querySelectorAll(".drawing > svg")) svg.style.minWidth = `${0.65 * svg.viewBox.baseVal.width}px`;
});
