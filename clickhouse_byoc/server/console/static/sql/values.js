// Values of a CSV file as ClickHouse takes them. It would load 300 into UInt8 as 44, and February 30 as March 1, so they are checked here.

import { plainType } from "./language.js";

const DECIMAL = /^[-+]?(?=\.?\d)0*(\d*)(?:\.(\d*?)0*)?$/;
const NOT_FINITE = /^[-+]?(nan|inf(inity)?)$/i;
const ISO_DATE = /^(\d{4}-\d\d-(\d\d))(?:[T ]((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d)(?:\.(\d*?)0*)?(Z|[-+]\d\d(?::?\d\d)?)?)?$/;
const DATE_RANGES = { Date: ["1970-01-01", "2149-06-06"], DateTime: ["1970-01-01", "2106-02-06"], Date32: ["1900-01-01", "2299-12-31"], DateTime64: ["1900-01-01", "2262-04-10"] };

export const isMissing = (text) => text === "\\N" || !text.trim();

// Forms that a number would not keep.
const CODES = [
  /^-?0\d/, // a postal code
  /^\+(?!\d+[.,]\d{1,6}$)/, // a phone number
  /^\d+( \d+)+$/,
  /^\(\d+\)$/,
  /^-?\d{16,}$/, // a card or an account
  /^-?(\d+e|\d\d+e[-+])\d+$/i, // 12E3, while programs write 1.2E4 or 1e+04
  /^\d+(\.\d+){3}$/, // an IP address
];
export const isCode = (text) => CODES.some((form) => form.test(text.trim()));

// Whether Float64 would change a digit of the number.
export function losesDigits(text) {
  const digits = (number) => number.replace(/e.*/i, "").replace(/\D/g, "").replace(/^0+|0+$/g, "");
  const { length } = digits(text);
  return length > 15 && (length > 100 || digits(Number(text).toPrecision(length)) !== digits(text) && digits(String(Number(text))) !== digits(text));
}

// A function that returns the text to load, or null if the value does not fit. ClickHouse itself refuses bad values of other types.
export function converter(type, styles) {
  const [, family, first, second] = /^(\w*)(?:\((\d+)(?:, (\d+))?)?/.exec(plainType(type));
  const number = (fits) => (text) => {
    const plain = styles.number(text);
    return plain === null ? null : fits(family.includes("Float") ? plain : withoutExponent(plain));
  };
  const integer = /^(U?)Int(\d+)$/.exec(family);
  if (integer) {
    const wrap = integer[1] ? BigInt.asUintN : BigInt.asIntN;
    return number((text) => {
      const whole = /^-?\d+(\.0*)?$/.exec(text) && BigInt(text.split(".")[0]);
      return whole !== null && wrap(Number(integer[2]), whole) === whole ? String(whole) : null;
    });
  }
  if (family.includes("Float")) {
    const round = family === "Float64" ? Number : Math.fround;
    const isInRange = (text) => Number.isFinite(round(text)) && (round(text) !== 0 || !/^[^e]*[1-9]/i.test(text));
    const finite = number((text) => (isInRange(text) && (!/^-?\d+$/.test(text) || BigInt(round(text)) === BigInt(text)) ? text : null));
    return (text) => (NOT_FINITE.test(text.trim()) ? text.trim().replace("+", "") : finite(text));
  }
  if (family === "Decimal") {
    return number((text) => {
      const [found, whole, fraction = ""] = DECIMAL.exec(text) ?? [];
      return found && whole.length <= first - second && fraction.length <= second ? text : null;
    });
  }
  if (family in DATE_RANGES) return (text) => checkedDate(styles.date(text) ?? text.trim(), family, Number(first ?? 0));
  if (family === "Bool") return (text) => (/^(true|false|yes|no|[01tfyn])$/i.test(text.trim()) ? text.trim().toLowerCase() : null);
  return family.endsWith("String") ? (text) => text : (text) => text.trim();
}

function withoutExponent(text) {
  const [found, sign, whole, fraction = "", exponent] = /^(-?)(\d*)(?:\.(\d+))?e(-?\d\d?)$/i.exec(text) ?? [];
  if (!found) return text;
  const place = whole.length + Number(exponent);
  const digits = place < 1 ? "0".repeat(1 - place) + whole + fraction : (whole + fraction).padEnd(place, "0");
  return `${sign}${digits.slice(0, Math.max(place, 1))}.${digits.slice(Math.max(place, 1))}0`;
}

function checkedDate(text, family, digits) {
  const hasTime = family.startsWith("DateTime");
  if (hasTime && /^[1-3]\d{9}$/.test(text)) return text; // seconds since 1970
  const [found, date, day, time = "00:00:00", fraction = "", zone = ""] = ISO_DATE.exec(text.replace(/^(\d{4})(\d\d)(\d\d)$/, "$1-$2-$3")) ?? [];
  const [earliest, latest] = DATE_RANGES[family];
  if (!found || date < earliest || date > latest || new Date(date).getUTCDate() !== Number(day) || fraction.length > digits) return null;
  if (hasTime) return `${date} ${time}${fraction && `.${fraction}`}${zone}`;
  return time === "00:00:00" && !zone ? date : null;
}

// The next type to try for a column in which a value does not fit.
export const widerType = (type) => ({ Int64: "Float64", Date: "Date32", Date32: "DateTime64(3)", DateTime: "DateTime64(3)", "DateTime64(3)": "DateTime64(9)" })[type] ?? "String";
