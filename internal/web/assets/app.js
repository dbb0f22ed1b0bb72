// Conveniences for pages that also work without them: shortcuts, suggestions and live refresh.

const all = (selector, root = document) => [...root.querySelectorAll(selector)];
const search = document.getElementById("search");

// A page that answers a form cannot be fetched again, so Back would end on the browser's error page. This makes its
// history entry a plain visit to the form.
history.replaceState(history.state, "", location.href);

// load fetches a page without counting as the user's activity. It returns null if the session has ended.
async function load(url, signal) {
  const response = await fetch(url, { headers: { "X-Background": "1" }, redirect: "manual", signal });
  if (response.type === "opaqueredirect") return null;
  if (!response.ok) throw new Error(response.statusText);
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

document.addEventListener("keydown", (event) => {
  const typing = event.target.closest("input, textarea, select");
  // The code finds the key in Russian and Arabic layouts too.
  const slash = event.key === "/" || (event.code === "Slash" && !event.shiftKey);
  if (slash && search && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    search.focus();
    search.select();
  }
  if (event.key === "Escape") {
    for (const menu of all(".menu[open]")) {
      menu.open = false;
      menu.querySelector("summary").focus();
    }
  }
});

document.addEventListener("click", (event) => {
  for (const menu of all(".menu[open]")) menu.open = menu.contains(event.target);
});

if (search?.form.hasAttribute("data-suggest")) {
  const box = search.form.querySelector(".suggestions");
  let timer, request;
  search.addEventListener("input", () => {
    clearTimeout(timer);
    request?.abort();
    const q = search.value.trim();
    if (q.length < 2) return box.replaceChildren();
    timer = setTimeout(async () => {
      request = new AbortController();
      const url = `${search.form.action}?${new URLSearchParams({ q, suggest: 1 })}`;
      const page = await load(url, request.signal).catch(() => null);
      box.replaceChildren(...(page ? all("[data-suggestions]", page) : []));
    }, 150);
  });
  // Some browsers do not focus a link on a click, which would hide the list before the click lands.
  box.addEventListener("mousedown", (event) => event.preventDefault());
  search.form.addEventListener("keydown", (event) => {
    const stops = [search, ...all("a", box)];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) {
      event.preventDefault();
      stops.at((stops.indexOf(event.target) + step) % stops.length).focus();
    } else if (event.key === "Escape") {
      search.focus();
      box.replaceChildren();
    }
  });
}

// A part that is slow to compute comes after the page.
for (const part of all("[data-later]")) {
  load(part.dataset.later).then((page) => {
    const fresh = page?.getElementById(part.id);
    if (fresh) part.replaceChildren(...fresh.childNodes);
  }, () => {});
}

// The bar of a list shows how many rows are ticked. Back restores the ticks without a change event.
function countTicked() {
  const count = all(".tick :checked").length;
  for (const part of all("[data-ticked]")) part.textContent = count ? `${part.dataset.ticked} ${count}`.trim() : "";
}
document.addEventListener("change", ({ target }) => target.closest(".tick") && countTicked());
addEventListener("pageshow", () => setTimeout(countTicked));

// busy tells whether replacing a part would disturb the user.
function busy(part) {
  const selection = getSelection();
  return part.querySelector(":focus-visible, .menu[open]") || (!selection.isCollapsed && selection.containsNode(part, true));
}

function replace(part, fresh) {
  const open = new Map(all("details", part).map((details, i) => [details.id || i, details.open]));
  const scrolled = all(".scroll", part).map((table) => table.scrollLeft);
  part.replaceChildren(...fresh.childNodes);
  all("details", part).forEach((details, i) => (details.open = open.get(details.id || i) ?? false));
  all(".scroll", part).forEach((table, i) => (table.scrollLeft = scrolled[i] ?? 0));
}

const live = all("[data-live]");
const pause = document.getElementById("pause");
if (live.length && pause) {
  const interval = Math.max(1000, Math.min(...live.map((part) => Number(part.dataset.live))));
  const stale = document.getElementById("stale");
  let paused = false;
  pause.hidden = false;
  pause.addEventListener("click", () => {
    paused = !paused;
    [pause.textContent, pause.dataset.other] = [pause.dataset.other, pause.textContent];
  });
  const refresh = async () => {
    if (!paused && !document.hidden) {
      try {
        const page = await load(location.href, AbortSignal.timeout(30000));
        if (!page) return location.assign(location.pathname + location.search);
        for (const part of all("[data-live], [data-follow]")) {
          const fresh = page.getElementById(part.id);
          if (fresh?.hasAttribute("data-final")) return location.reload(); // the page is no longer live
          if (fresh && !paused && !busy(part) && fresh.innerHTML !== part.innerHTML) replace(part, fresh);
        }
        stale.hidden = true;
      } catch {
        stale.hidden = false;
      }
    }
    setTimeout(refresh, interval);
  };
  setTimeout(refresh, interval);
}

// Attachments. Photos are scaled down to fit the limit, and other files stop the form, so that its text is not lost.
const scaledDown = async (file) => {
  try {
    const image = await createImageBitmap(file);
    const scale = Math.min(1, 1600 / Math.max(image.width, image.height));
    const canvas = new OffscreenCanvas(image.width * scale, image.height * scale);
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    const blob = await canvas.convertToBlob({ type: file.type, quality: 0.8 });
    return blob.size < file.size ? new File([blob], file.name, { type: file.type }) : file;
  } catch {
    return file;
  }
};
document.addEventListener("change", async ({ target: input }) => {
  if (!input.dataset.maxBytes) return;
  const fits = () => {
    const ok = [...input.files].reduce((sum, file) => sum + file.size, 0) <= Number(input.dataset.maxBytes);
    input.setCustomValidity(ok ? "" : input.dataset.tooLarge);
    return ok;
  };
  if (fits()) return;
  const chosen = [...input.files];
  const smaller = new DataTransfer();
  for (const file of chosen) smaller.items.add(file.type === "image/jpeg" ? await scaledDown(file) : file);
  if (input.files[0] !== chosen[0]) return; // other files were chosen meanwhile
  input.files = smaller.files;
  if (!fits()) input.reportValidity();
});
