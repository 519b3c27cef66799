// A Parquet file as columns and rows. Its schema is in its footer, so only that is sent before the load.

import { FileProblem } from "./csv.js";
import { isNullable, literal, quoted } from "./language.js";

const MAGIC = "PAR1";
const MAX_FOOTER_BYTES = 6 * 1024 ** 2;

export const isParquet = async (file) => await file.slice(0, MAGIC.length).text() === MAGIC;

export async function readParquet(file, { describe }) {
  if (file.size < 12 || await file.slice(-MAGIC.length).text() !== MAGIC) throw new FileProblem("This Parquet file is incomplete: its footer is missing.");
  const length = new DataView(await file.slice(-8, -4).arrayBuffer()).getUint32(0, true);
  if (length > MAX_FOOTER_BYTES) throw new FileProblem("The footer of this Parquet file is too large for this page. Load it with byoc sql.");
  const footer = new Uint8Array(await new Blob([MAGIC, file.slice(-length - 8)]).arrayBuffer());
  const own = await describe("Parquet", `unhex('${Array.from(footer, (byte) => byte.toString(16).padStart(2, "0")).join("")}')`);
  return {
    columns: own.map((each) => ({ ...each })),
    remarks: ["Parquet"],
    insert(targets) {
      const structure = targets.map(({ index }) => `${quoted(own[index].name)} ${own[index].type}`).join(", ");
      return {
        settings: "input_format_parquet_allow_missing_columns = 0",
        source: `SELECT ${targets.map((each) => converted(own[each.index], each.type)).join(", ")} FROM input(${literal(structure)}) FORMAT Parquet`,
        rows: file,
      };
    },
  };
}

// CAST rounds and wraps around, so a value has to survive the way back.
function converted({ name, type: own }, type) {
  if (type === own) return quoted(name);
  const cast = `CAST(${quoted(name)}, ${literal(type)})`;
  const isChanged = `ifNull(toString(CAST(${cast}, ${literal(own)})) != toString(${quoted(name)}), ${isNullable(own) ? `${quoted(name)} IS NOT NULL` : 1})`;
  return `tuple(throwIf(${isChanged}, ${literal(`A value of the column ${name} does not fit ${type}`)}), ${cast}).2`;
}
