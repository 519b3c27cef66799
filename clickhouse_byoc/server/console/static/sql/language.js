// ClickHouse's names, strings and types.

export const KEYWORDS = `add after all alter and anti any array as asc asof attach between by case cast check cluster codec collate column columns
  comment create cross cube database databases default delete desc describe detach dictionary distinct drop else end engine except exchange exists
  explain false fill final format from full function global grant group having if ilike in index inner insert intersect interval into is join key
  kill left like limit materialized modify not null nulls offset on optimize or order outer over partition prewhere primary projection qualify
  rename replace revoke right role rollup sample select semi set settings show system table tables temporary then to totals true truncate ttl union
  update use user using values view when where window with`.split(/\s+/);
const RESERVED = new Set(KEYWORDS.filter((word) => !["default", "system", "tables", "columns", "databases"].includes(word)).concat("nan", "inf"));
export const TYPES = `String Int64 Int32 Int16 Int8 UInt64 UInt32 UInt16 UInt8 Float64 Float32 Decimal Bool Date Date32 DateTime DateTime64 UUID IPv4
  IPv6 FixedString Enum8 Enum16 Array Map Tuple Nullable LowCardinality JSON`.split(/\s+/);

export const quoted = (name) => `\`${name.replace(/[\\`]/g, "\\$&")}\``;
export const literal = (text) => `'${text.replace(/[\\']/g, "\\$&")}'`;
export const identifier = (name) => (/^[A-Za-z_]\w*$/.test(name) && !RESERVED.has(name.toLowerCase()) ? name : quoted(name));
export const tableName = ({ database, name }) => `${identifier(database)}.${identifier(name)}`;

export const plainType = (type) => type.replace(/^(?:SimpleAggregateFunction\(\w+, |LowCardinality\(|Nullable\()(.*)\)$/, (_, inner) => plainType(inner));
export const isNullable = (type) => /^(SimpleAggregateFunction\(\w+, )?(LowCardinality\()?(Nullable|Variant|Dynamic)/.test(type);
export const isNumber = (type) => /^(U?Int\d|B?Float|Decimal)/.test(plainType(type));
export const isTime = (type) => plainType(type).startsWith("Date");
