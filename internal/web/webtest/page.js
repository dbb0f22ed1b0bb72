// Finds controls as a person does, by their visible text. It is evaluated in the page under test.
(() => {
  const clean = (text) => text.replace(/[\u200e\u200f\u2066-\u2069]/g, "").replace(/\s+/g, " ").trim();
  const reachable = (e) => e.checkVisibility() || e.closest("details:not([open]), [popover]");

  // find prefers an exact match to a partial one, and the page's content to its frame.
  function find(selector, text, nameOf) {
    const all = [...document.querySelectorAll(selector)].filter(reachable);
    all.sort((a, b) => !!b.closest("main") - !!a.closest("main"));
    const found = all.find((e) => nameOf(e) === text) ?? all.find((e) => nameOf(e).includes(text));
    if (!found) throw new Error(`nothing is labelled "${text}"; there is: ${all.map(nameOf).join(" | ")}`);
    for (let d = found.closest("details"); d && found.localName !== "summary"; d = d.parentElement.closest("details")) d.open = true;
    return found;
  }
  const textOf = (e) => clean(e.ariaLabel ?? e.textContent);
  const field = (label) => find("input:not([type=hidden]), select, textarea", label, (e) => textOf(e.labels[0] ?? e));

  return {
    text: () => clean(document.body.innerText),
    value: (label) => field(label).value,
    fill(label, value) {
      const e = field(label);
      e.focus();
      if (e.type === "checkbox" || e.type === "radio") {
        e.checked = value === "true";
      } else if (e.localName === "select") {
        const option = [...e.options].find((o) => textOf(o) === value || o.value === value) ?? [...e.options].find((o) => textOf(o).includes(value));
        if (!option) throw new Error(`"${label}" has no option "${value}"`);
        option.selected = true;
      } else {
        e.value = value;
      }
      for (const type of ["input", "change"]) e.dispatchEvent(new Event(type, { bubbles: true }));
    },
    // click returns true if a new page will load.
    click(text) {
      const e = find("a[href], button, summary", text, textOf);
      const submits = e.form && e.type === "submit";
      const invalid = submits && !e.formNoValidate && e.form.querySelector(":invalid:not(fieldset)");
      if (invalid) throw new Error(`the browser refuses the form: ${invalid.name}: ${invalid.validationMessage}`);
      window.left = true;
      e.click();
      return Boolean(submits || (e.href && !e.getAttribute("href").startsWith("#")));
    },
    href: (text) => find("a[href]", text, textOf).href,
    async fetch(url) {
      const response = await fetch(url);
      return { status: response.status, body: await response.text() };
    },
    async violations() {
      const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
      const { violations } = await axe.run({ runOnly: tags, resultTypes: ["violations"], preload: false, selectors: false });
      const found = violations.flatMap((v) => v.nodes.map((n) => `${v.id}: ${n.html.slice(0, 200)}: ${n.failureSummary}`));
      const root = document.documentElement;
      if (root.scrollWidth > root.clientWidth) found.push("reflow: the page scrolls sideways");
      return found;
    },
  };
})()
