"use strict";

// Checking an account takes some seconds: the button says so, and a second click sends nothing.
document.addEventListener("submit", (event) => {
  const { target: form, submitter: button } = event;
  if (form.ariaBusy) event.preventDefault();
  if (event.defaultPrevented || !button?.dataset.busy) return;
  const before = [...button.childNodes];
  form.ariaBusy = true;
  button.replaceChildren(button.dataset.busy);
  document.getElementById("announcement").textContent = button.dataset.busy;
  // The browser may keep the page, and show it again after Back.
  addEventListener("pageshow", () => {
    form.ariaBusy = null;
    button.replaceChildren(...before);
  }, { once: true });
});
