-- The part of PostgreSQL's catalog that clients read. A query gets the declarations that it names.
-- The tables with a $ are in system_tables.cpp, and the session's functions in catalog.cpp.

CREATE FUNCTION version() RETURNS text RETURN 'PostgreSQL 15.0 (Foreshard)';
CREATE FUNCTION "current_schema"() RETURNS text RETURN 'public';
CREATE FUNCTION current_schemas(implicit boolean) RETURNS text[] RETURN
    CASE WHEN implicit THEN ARRAY['pg_catalog', 'public', 'foreshard'] ELSE ARRAY['public', 'foreshard'] END;
CREATE FUNCTION pg_get_userbyid(id bigint) RETURNS text RETURN 'foreshard';
CREATE FUNCTION pg_encoding_to_char(id bigint) RETURNS text RETURN 'UTF8';
CREATE FUNCTION pg_is_in_recovery() RETURNS boolean RETURN false;
-- Pools call this to reset a connection. No session can take such a lock.
CREATE FUNCTION pg_advisory_unlock_all() RETURNS text RETURN '';
CREATE FUNCTION quote_ident(name text) RETURNS text RETURN
    CASE WHEN name ~ '^[a-z_][a-z0-9_]*$' AND name !~ ('^(all|and|any|array|as|asc|both|case|cast|check|'
        || 'column|create|default|desc|distinct|do|else|end|for|from|full|grant|group|having|in|inner|into|'
        || 'is|join|left|like|limit|not|null|offset|on|only|or|order|outer|primary|references|right|select|'
        || 'table|then|to|union|unique|user|using|when|where|window|with)$')
    THEN name ELSE '"' || replace(name, '"', '""') || '"' END;
CREATE FUNCTION parse_ident(name text) RETURNS text[] RETURN string_to_array(replace(name, '"', ''), '.');

CREATE VIEW pg_namespace AS
    SELECT oid, name AS nspname, 10 AS nspowner, NULL::text[] AS nspacl FROM "$schemas";

CREATE VIEW pg_database AS
    SELECT 1 AS oid, current_database() AS datname, 10 AS datdba, 6 AS encoding, 'C' AS datcollate,
        'C' AS datctype, 'c' AS datlocprovider, NULL::text AS daticulocale, NULL::text[] AS datacl,
        true AS datallowconn, false AS datistemplate;

CREATE VIEW pg_class AS
    SELECT oid, name AS relname, schema AS relnamespace, kind AS relkind,
        10 AS relowner, 0 AS relam, 0 AS relchecks, 0 AS reltype, 0 AS reloftype, 0 AS reltablespace,
        0 AS reltoastrelid, -1 AS reltuples, 'p' AS relpersistence, 'd' AS relreplident,
        false AS relhasindex, false AS relhasrules, false AS relhastriggers, false AS relhassubclass,
        false AS relrowsecurity, false AS relforcerowsecurity, false AS relispartition,
        NULL::text[] AS reloptions, NULL::text[] AS relacl
    FROM "$relations";

CREATE VIEW pg_attribute AS
    SELECT relation AS attrelid, name AS attname, type AS atttypid, bytes AS attlen, number AS attnum,
        -1 AS atttypmod, -1 AS attstattarget, if(sql_name = 'ARRAY', 1, 0) AS attndims, 0 AS attcollation,
        false AS attnotnull, false AS atthasdef, false AS attisdropped, '' AS attidentity, '' AS attgenerated,
        '' AS attcompression, 'p' AS attstorage
    FROM "$columns";

CREATE VIEW pg_type AS
    SELECT oid, name AS typname, 11 AS typnamespace, 10 AS typowner, bytes AS typlen, 'b' AS typtype,
        array_oid AS typarray, element AS typelem, 0 AS typrelid, 0 AS typbasetype, -1 AS typtypmod,
        0 AS typcollation, false AS typnotnull, ',' AS typdelim,
        if(element = 0, name || 'in', 'array_in') AS typinput, NULL::text AS typdefault
    FROM "$types";

-- The answer to asyncpg's lookup of types.
CREATE VIEW "$array_types" AS
    SELECT oid, 'pg_catalog' AS ns, name, 'b'::bytea AS kind, NULL AS basetype, element AS elemtype,
        ','::bytea AS elemdelim, NULL AS range_subtype, NULL AS attrtypoids, NULL AS attrnames, 0 AS depth,
        NULL AS basetype_name, substr(name, 2) AS elemtype_name, NULL AS range_subtype_name
    FROM "$types" WHERE element <> 0;

CREATE VIEW pg_description AS
    SELECT relation AS objoid, 0 AS classoid, number AS objsubid, 'key' AS description
    FROM "$columns" WHERE is_key;

-- These are empty, but appear in outer joins. Others are in catalog_rewrite.cpp.
CREATE VIEW pg_am AS SELECT oid, name AS amname FROM "$types" WHERE false;
CREATE VIEW pg_attrdef AS SELECT oid AS adrelid, oid AS adnum, name AS adbin FROM "$types" WHERE false;
CREATE VIEW pg_enum AS
    SELECT oid, oid AS enumtypid, oid AS enumsortorder, name AS enumlabel FROM "$types" WHERE false;
CREATE VIEW pg_index AS SELECT oid AS indexrelid, oid AS indrelid FROM "$types" WHERE false;

CREATE VIEW pg_views AS
    SELECT schema_name AS schemaname, name AS viewname, 'foreshard' AS viewowner FROM "$relations" WHERE kind = 'v';
CREATE VIEW pg_tables AS
    SELECT schema_name AS schemaname, name AS tablename, 'foreshard' AS tableowner
    FROM "$relations" WHERE kind = 'r';

CREATE VIEW "information_schema.schemata" AS
    SELECT current_database() AS catalog_name, nspname AS schema_name, 'foreshard' AS schema_owner
    FROM pg_namespace;

CREATE VIEW "information_schema.tables" AS
    SELECT current_database() AS table_catalog, schema_name AS table_schema,
        name AS table_name, if(kind <> 'r', 'VIEW', 'BASE TABLE') AS table_type, 'NO' AS is_insertable_into
    FROM "$relations";

CREATE VIEW "information_schema.views" AS
    SELECT table_catalog, table_schema, table_name, NULL::text AS view_definition, 'NO' AS is_updatable
    FROM "information_schema.tables" WHERE table_type = 'VIEW';

CREATE VIEW "information_schema.columns" AS
    SELECT current_database() AS table_catalog, schema_name AS table_schema,
        table_name, name AS column_name, number AS ordinal_position, NULL::text AS column_default,
        'YES' AS is_nullable, sql_name AS data_type, NULL::bigint AS character_maximum_length,
        NULL::bigint AS numeric_precision, NULL::bigint AS numeric_scale, 'pg_catalog' AS udt_schema,
        type_name AS udt_name
    FROM "$columns";
