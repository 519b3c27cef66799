// The ways in which people write numbers and dates. A column has a style only if its own values prove it, or the person has chosen it.

const NUMBERS = {
  point: { form: /^[-+]?(?=\.?\d)([1-9]\d{0,2}([,'’ \u00a0\u202f]\d{3})+|[1-9]\d?(,\d\d)+,\d{3}|\d*)(\.\d+)?(e[-+]?\d+)?$/i, groups: /[+,'’ \u00a0\u202f]/g },
  comma: { form: /^[-+]?([1-9]\d{0,2}([.'’ \u00a0\u202f]\d{3})+|\d+)(,\d+)?(e[-+]?\d+)?$/i, groups: /[+.'’ \u00a0\u202f]/g },
};
// These have one reading in every style.
const INTEGER = /^-?\d+$/;
const PLAIN_DATE = /^\d{4}-\d\d-\d\d( \d\d:\d\d:\d\d)?$/;
const CURRENCY = /[A-Z]{0,2}\p{Sc}/u;
const AMOUNT = new RegExp(`^(?:([-+]?)${CURRENCY.source}\\s?(.+)|(.+?)\\s?${CURRENCY.source})$`, "u");
const NEGATED = /^\((.*)\)$|^(.*\d)-$/;
const MONTHS = "january february march april may june july august september october november december".split(" ");
const DATE = /^(\d{1,4}|[a-z]{3,9})(\.? |[./-])(\d\d?|[a-z]{3,9})([.,]? |[./-])(\d{1,4})(?:(?:,? |T)(\d\d?):(\d\d)(:\d\d(?:\.\d+)?)?(?: ?([AP])M)?(Z|[-+]\d\d(?::?\d\d)?)?)?$/i;
// The places of the year, the month and the day.
const ORDERS = { ymd: [0, 1, 2], dmy: [2, 1, 0], mdy: [2, 0, 1] };

const currencyOf = (text) => CURRENCY.exec(text)?.[0];
export const isAmount = (text) => CURRENCY.test(text) || NEGATED.test(text.trim());

// The number without grouping and currency, or null. Accountants write a negative amount in parentheses, or with the sign last.
function readNumber(text, style) {
  const number = /^[-\d.,]*\d$/.test(text) ? text : withoutCurrency(text.trim().replace("\u2212", "-").replace(NEGATED, "-$1$2"));
  return NUMBERS[style].form.test(number) ? number.replace(NUMBERS[style].groups, "").replace(",", ".") : null;
}

const withoutCurrency = (text) => (CURRENCY.test(text) ? text.replace(AMOUNT, "$1$2$3") : text);

// The date as in ISO 8601, or null. A year with two digits is one of the hundred that start with `century`.
function readDate(text, order, century = 2000) {
  const [found, first, gap, second, otherGap, third, hour, minute, rest = ":00", half, zone = ""] = DATE.exec(text.trim()) ?? [];
  if (!found || (!/[a-z]/i.test(first + second) && (gap !== otherGap || gap === " "))) return null;
  const [year, named, day] = ORDERS[order].map((place) => [first, second, third][place]);
  const month = named.length < 3 ? Number(named) : MONTHS.findIndex((name) => name.startsWith(named.toLowerCase())) + 1;
  if (!/^(\d\d){1,2}$/.test(year) || !/^\d\d?$/.test(day) || !month || month > 12 || day > 31 || (half && hour > 12)) return null;
  const two = (number) => String(number).padStart(2, "0");
  const time = hour ? ` ${two(half ? (hour % 12) + (/p/i.test(half) ? 12 : 0) : hour)}:${minute}${rest}${zone}` : "";
  return `${year.length === 4 ? year : Number(century) + ((Number(year) + 10_000 - century) % 100)}-${two(month)}-${two(day)}${time}`;
}

const hasShortYear = (text) => !/^[^:]*\d{4}/.test(text);

// What the values of one column show about its numbers or its dates.
class Style {
  // A value that has two readings.
  doubtful;

  constructor(all, read, chosen) {
    Object.assign(this, { all, fitting: all, read, chosen });
  }

  readings(text) { return this.all.map((style) => this.read(text, style)); }
  recognizes(text) { return this.readings(text).some(Boolean); }

  // Returns whether the value is of this kind at all.
  observe(text) {
    const readings = this.readings(text);
    if (!readings.some(Boolean)) return false;
    this.fitting = this.fitting.filter((style) => readings[this.all.indexOf(style)]);
    if (new Set(readings.filter(Boolean)).size > 1) this.doubtful ??= text;
    return true;
  }

  // null if the styles that are still possible do not agree on the value. A choice is overruled only where it decides nothing.
  plain(text) {
    const isChosen = this.chosen && (this.doubtful || !this.fitting.length || this.fitting.includes(this.chosen));
    const [first, ...others] = (isChosen ? [this.chosen] : this.fitting.length ? this.fitting : this.all).map((style) => this.read(text, style));
    return others.every((each) => each === first) ? first : null;
  }

  needsChoice(text) { return !this.chosen && this.plain(text) === null && this.recognizes(text); }
}

export class ColumnStyles {
  currencies = new Set();

  constructor({ numbers, dates, century }) {
    this.numbers = new Style(Object.keys(NUMBERS), readNumber, numbers);
    this.dates = new Style(Object.keys(ORDERS), (text, order) => readDate(text, order, century), dates);
  }

  observe(text) {
    if (INTEGER.test(text) || PLAIN_DATE.test(text) || !/\d/.test(text)) return;
    if (this.numbers.observe(text)) {
      if (currencyOf(text)) this.currencies.add(currencyOf(text));
    } else if (DATE.test(text.trim()) && this.dates.observe(text)) this.hasShortYears ||= hasShortYear(text);
  }

  number(text) {
    if (INTEGER.test(text)) return text;
    return this.currencies.size > 1 ? null : this.numbers.plain(text);
  }

  // 13.12.11 may as well be a version or a code, even where only one order fits.
  date(text) {
    if (PLAIN_DATE.test(text)) return text;
    return !this.dates.chosen && hasShortYear(text) ? null : this.dates.plain(text);
  }

  // What the person can do about a value that has no single reading, or "".
  advice(text) {
    if (!this.dates.chosen && this.date(text) === null && this.dates.recognizes(text)) return "Choose under Dates how to read it.";
    if (this.currencies.size > 1) return `The column has several currencies: ${[...this.currencies].join(", ")}.`;
    return this.numbers.needsChoice(text) ? "Choose under Numbers how to read it." : "";
  }
}
