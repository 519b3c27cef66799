-- Generated page views. DROP TABLE sample_visits removes them.
CREATE TABLE sample_visits (
    time DateTime, visitor UInt32, country LowCardinality(String), device LowCardinality(String),
    page String, load_ms UInt16, revenue Decimal(9, 2)
) ENGINE = MergeTree ORDER BY time;

INSERT INTO sample_visits
SELECT
    toDateTime(today()) - 1 - toUInt32(60 * 86400 * pow(randCanonical(1), 1.2)),
    rand(2) % 50000,
    ['US', 'DE', 'IN', 'GB', 'BR', 'FR', 'JP', 'NL'][1 + toUInt8(8 * pow(randCanonical(3), 2))],
    ['phone', 'desktop', 'tablet'][1 + toUInt8(3 * pow(randCanonical(4), 2))],
    ['/', '/pricing', '/docs', '/blog', '/checkout'][1 + toUInt8(5 * pow(randCanonical(5), 2))] AS page,
    least(randLogNormal(5.5, 0.6), 60000),
    if(page = '/checkout', 5 + rand(6) % 20000 / 100, 0)
FROM numbers(1000000);

SELECT toDate(time) AS day, count() AS views, uniq(visitor) AS visitors
FROM sample_visits GROUP BY day ORDER BY day;
