// Reads CSV as people save it. What could be read in two ways is an error that names the line.

export class FileProblem extends Error {}

export const DELIMITERS = [",", ";", "\t", "|"];
const SNIFFED_RECORDS = 50;

export function detectEncoding(bytes) {
  const start = bytes.subarray(0, 2000);
  const zeros = (parity) => start.filter((byte, index) => !byte && index % 2 === parity).length;
  if ((bytes[0] === 0xff && bytes[1] === 0xfe) || zeros(1) > start.length / 4) return "utf-16le";
  if ((bytes[0] === 0xfe && bytes[1] === 0xff) || zeros(0) > start.length / 4) return "utf-16be";
  // A file with some valid characters of several bytes is damaged UTF-8, not another encoding.
  // N'Ko does not count: those are the bytes of "ß" before a quote or a dash in Windows-1252.
  const text = new TextDecoder().decode(bytes);
  const isMarked = bytes[0] === 0xef && bytes[1] === 0xbb;
  // Cyrillic words have only bytes above 127, while Western ones have one or two.
  const western = new TextDecoder("windows-1252").decode(bytes.subarray(0, 100_000));
  const letters = (pattern) => (western.match(pattern) ?? []).join("").length;
  const isCyrillic = letters(/[À-ÿ]{3,}/g) > letters(/[À-ÿ]/g) / 2;
  const broken = text.match(/\ufffd/g)?.length ?? 0;
  if (!isMarked && isCyrillic && broken > letters(/[À-ÿ]/g) / 2) return "windows-1251";
  return isMarked || !broken || /[^\0-\x7f\u07c0-\u07ff\ufffd]/.test(text) ? "utf-8" : "windows-1252";
}

export function decodeText(bytes, encoding) {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) throw new FileProblem("This file is compressed with gzip. Unpack it first, or load it with a pipe.");
  let text;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const lenient = new TextDecoder(encoding).decode(bytes);
    const line = lineBreaks(lenient.slice(0, lenient.indexOf("\ufffd"))) + 1;
    throw new FileProblem(`Line ${line} is not valid ${encoding.toUpperCase()}. Choose another encoding, or save the file as UTF-8.`);
  }
  if (text.includes("\0")) throw new FileProblem("This is neither text nor Parquet. Unpack an archive first, and save a workbook as CSV.");
  if (/^\s*(\[\s*)?\{\s*"[^"\n]*"\s*:/.test(text)) throw new FileProblem("This is JSON, and this page loads CSV and Parquet. Load it with byoc sql or a pipe.");
  return text.replace(/^\ufeff+/, "").replace(/\x1a$/, "");
}

// The delimiter that gives most of the first records the same number of fields. Excel may name it in a first line.
// It is "" if two fit equally well.
export function detectLayout(text) {
  const named = /^"?sep=(.)"?\r?\n/i.exec(text);
  if (named && DELIMITERS.includes(named[1])) return { delimiter: named[1], skip: 1 };
  const score = (delimiter) => {
    const widths = [];
    try {
      for (const { fields } of records(text, delimiter)) if (!isBlank(fields) && widths.push(fields.length) === SNIFFED_RECORDS) break;
    } catch {
      // Quotes end where another delimiter follows. The records so far count.
    }
    return Math.max(0, ...widths.map((width) => (width > 1 ? widths.filter((each) => each === width).length : 0)));
  };
  const scores = DELIMITERS.map(score);
  const best = DELIMITERS.filter((_, index) => scores[index] === Math.max(...scores));
  return { delimiter: best.length === 1 || !Math.max(...scores) ? best[0] : "", skip: 0 };
}

export const isBlank = (fields) => fields.every((each) => !each.trim());
const lineBreaks = (text) => text.match(/\r\n?|\n/g)?.length ?? 0;

export function* records(text, delimiter, skip = 0) {
  const field = new RegExp(`(?: *"([^"]*(?:""[^"]*)*)" *|(?! *")([^${delimiter}\\r\\n]*))([${delimiter}]|\\r*\\n|\\r|$)`, "y");
  const skipped = /[^\r\n]*(\r*\n|\r|$)/y;
  let line = 1;
  for (; line <= skip && skipped.lastIndex < text.length; line++) skipped.exec(text);
  field.lastIndex = skipped.lastIndex;
  while (field.lastIndex < text.length) {
    const record = { line, fields: [] };
    for (let end = delimiter; end === delimiter;) {
      const found = field.exec(text);
      if (!found) throw new FileProblem(`Line ${line}, field ${record.fields.length + 1}: a quote is not closed, or text follows it. Write a quote inside a value as "", or choose another delimiter.`);
      record.fields.push(found[2] ?? found[1].replaceAll('""', '"'));
      if (found[1]) line += lineBreaks(found[1]);
      end = found[3];
    }
    line++;
    yield record;
  }
}
