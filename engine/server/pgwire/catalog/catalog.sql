-- The functions and views of pg_catalog and information_schema, over the tables of catalog_tables.sql.
-- A query gets the declarations that it names, and each may use the earlier ones. A constant that
-- begins with $ gets its text from catalog_objects.cpp. Most are JSON objects, keyed by oid or name.
-- A call may leave out the last arguments.

CREATE FUNCTION version() RETURNS text RETURN 'PostgreSQL 15.0 (Foreshard)';
CREATE FUNCTION now() RETURNS timestamptz RETURN '$now';
CREATE FUNCTION "current_user"() RETURNS text RETURN '$user';
CREATE FUNCTION current_database() RETURNS text RETURN '$database';
CREATE FUNCTION current_setting(name text, missing_ok boolean) RETURNS text RETURN '$settings'::json ->> lower(name);
CREATE FUNCTION "current_schema"() RETURNS text RETURN '$search_path'::json ->> 0;
CREATE FUNCTION current_schemas(implicit boolean) RETURNS text[] RETURN
    CASE WHEN implicit AND 'pg_catalog' <> ALL('$search_path'::json::text[])
    THEN ARRAY['pg_catalog'] || '$search_path'::json::text[] ELSE '$search_path'::json::text[] END;
CREATE FUNCTION pg_encoding_to_char(id bigint) RETURNS text RETURN 'UTF8';
CREATE FUNCTION pg_is_in_recovery() RETURNS boolean RETURN false;
-- Pools call this to reset a connection. No session can take such a lock.
CREATE FUNCTION pg_advisory_unlock_all() RETURNS text RETURN '';

-- The conversions between names and oids. catalog_types.cpp adds the calls of casts.
CREATE FUNCTION to_regclass(name name) RETURNS regclass RETURN ('$regclass_oids'::json ->> name)::bigint;
CREATE FUNCTION regclassin(name text) RETURNS bigint RETURN coalesce('$regclass_oids'::json ->> name, name)::bigint;
CREATE FUNCTION regclassout(id bigint) RETURNS text RETURN
    CASE id WHEN 0 THEN '-' ELSE coalesce('$regclass_names'::json ->> id::text, id::text) END;
CREATE FUNCTION to_regtype(name name) RETURNS regtype RETURN ('$regtype_oids'::json ->> name)::bigint;
CREATE FUNCTION regtypein(name text) RETURNS bigint RETURN coalesce('$regtype_oids'::json ->> name, name)::bigint;
CREATE FUNCTION regtypeout(id bigint) RETURNS text RETURN
    CASE id WHEN 0 THEN '-' ELSE coalesce('$regtype_names'::json ->> id::text, id::text) END;
CREATE FUNCTION to_regproc(name name) RETURNS regproc RETURN ('$regproc_oids'::json ->> name)::bigint;
CREATE FUNCTION regprocin(name text) RETURNS bigint RETURN coalesce('$regproc_oids'::json ->> name, name)::bigint;
CREATE FUNCTION regprocout(id bigint) RETURNS text RETURN
    CASE id WHEN 0 THEN '-' ELSE coalesce('$regproc_names'::json ->> id::text, id::text) END;
CREATE FUNCTION to_regnamespace(name name) RETURNS regnamespace RETURN ('$regnamespace_oids'::json ->> name)::bigint;
CREATE FUNCTION regnamespacein(name text) RETURNS bigint RETURN coalesce('$regnamespace_oids'::json ->> name, name)::bigint;
CREATE FUNCTION regnamespaceout(id bigint) RETURNS text RETURN
    CASE id WHEN 0 THEN '-' ELSE coalesce('$regnamespace_names'::json ->> id::text, id::text) END;
CREATE FUNCTION to_regrole(name name) RETURNS regrole RETURN ('$regrole_oids'::json ->> name)::bigint;
CREATE FUNCTION regrolein(name text) RETURNS bigint RETURN coalesce('$regrole_oids'::json ->> name, name)::bigint;
CREATE FUNCTION regroleout(id bigint) RETURNS text RETURN
    CASE id WHEN 0 THEN '-' ELSE coalesce('$regrole_names'::json ->> id::text, id::text) END;

-- PostgreSQL adds 4 to the modifier of a text or a number, whose precision is in the upper 16 bits.
CREATE FUNCTION _pg_char_max_length(type oid, modifier bigint) RETURNS int RETURN
    CASE WHEN type IN (1042, 1043) AND modifier >= 4 THEN modifier - 4 END;
CREATE FUNCTION _pg_numeric_precision(type oid, modifier bigint) RETURNS int RETURN
    CASE type WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 WHEN 701 THEN 53
    WHEN 1700 THEN CASE WHEN modifier >= 4 THEN (modifier - 4) >> 16 END END;
CREATE FUNCTION _pg_numeric_scale(type oid, modifier bigint) RETURNS int RETURN
    CASE WHEN type IN (20, 21, 23) THEN 0 WHEN type = 1700 AND modifier >= 4 THEN (modifier - 4) & 65535 END;
CREATE FUNCTION _pg_datetime_precision(type oid, modifier bigint) RETURNS int RETURN
    CASE WHEN type = 1082 THEN 0 WHEN type IN (1083, 1114, 1184, 1186) THEN coalesce(nullif(modifier, -1), 6) END;
CREATE FUNCTION _pg_type_text(name text, modifier bigint) RETURNS text RETURN
    CASE WHEN modifier IS NULL OR modifier < 0 THEN name
    WHEN name LIKE 'time%' THEN replace(name, ' with', '(' || modifier || ') with')
    WHEN name LIKE 'numeric%'
    THEN 'numeric(' || ((modifier - 4) >> 16) || ',' || ((modifier - 4) & 65535) || ')' || substr(name, 8)
    WHEN name LIKE 'character%'
    THEN rtrim(name, '[]') || '(' || (modifier - 4) || ')' || CASE WHEN name LIKE '%]' THEN '[]' ELSE '' END
    ELSE name END;
CREATE FUNCTION format_type(id oid, modifier bigint) RETURNS text RETURN
    CASE WHEN id = 0 THEN '-'
    WHEN id IS NOT NULL THEN coalesce(_pg_type_text('$regtype_names'::json ->> id::text, modifier), '???') END;

CREATE FUNCTION pg_tablespace_location(id oid) RETURNS text RETURN '';
CREATE FUNCTION pg_get_userbyid(id oid) RETURNS text RETURN 'foreshard';
CREATE FUNCTION pg_get_viewdef(id regclass, pretty name) RETURNS text RETURN '$views'::json ->> id::text;
CREATE FUNCTION pg_get_constraintdef(id oid, pretty boolean) RETURNS text RETURN '$keys'::json ->> id::text;
CREATE FUNCTION pg_get_indexdef(id oid, number bigint, pretty boolean) RETURNS text RETURN
    '$keys'::json ->> (id::text || CASE WHEN number > 0 THEN '.' || number ELSE '' END);
CREATE FUNCTION pg_get_ruledef(id oid, pretty boolean) RETURNS text RETURN
    'CREATE RULE "_RETURN" AS ON SELECT TO ' || regclassout(id - 2000000000) || ' DO INSTEAD'
    || ('$views'::json ->> (id - 2000000000)::text);
CREATE FUNCTION col_description(id oid, number bigint) RETURNS text RETURN
    '$comments'::json ->> (id::text || '.' || number);
CREATE FUNCTION obj_description(id oid, catalog name) RETURNS text RETURN
    CASE id WHEN 2200 THEN 'standard public schema' END;
CREATE FUNCTION pg_table_is_visible(id oid) RETURNS boolean RETURN ('$visible'::json ->> id::text)::boolean;
CREATE FUNCTION pg_type_is_visible(id oid) RETURNS boolean RETURN
    CASE WHEN '$regtype_names'::json ->> id::text IS NOT NULL THEN true END;

-- Every login reads everything. The privilege is the last argument.
CREATE FUNCTION _pg_may(privilege text) RETURNS boolean RETURN
    privilege ~* 'select|usage|connect|execute' OR '$may_write'::boolean;
CREATE FUNCTION has_table_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_any_column_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_schema_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_database_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_function_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_sequence_privilege(a name, b name, c name) RETURNS boolean RETURN _pg_may(coalesce(c, b));
CREATE FUNCTION has_column_privilege(a name, b name, c name, d name) RETURNS boolean RETURN _pg_may(coalesce(d, c));
CREATE FUNCTION pg_has_role(a name, b name, c name) RETURNS boolean RETURN
    CASE WHEN c IS NULL THEN a ELSE b END IN ('$user', 'pg_read_all_data', 'pg_read_all_settings', 'pg_read_all_stats')
    OR '$may_write'::boolean;
CREATE FUNCTION acldefault(kind "char", owner oid) RETURNS text[] RETURN
    ARRAY['foreshard=' || CASE kind WHEN 'r' THEN 'arwdDxt' WHEN 'n' THEN 'UC' WHEN 'f' THEN 'X' ELSE 'U' END || '/foreshard'];

-- There are no temporary schemas, publications, or objects of the kinds that these functions describe,
-- and PostgreSQL gives NULL for an unknown oid. The sizes of relations are unknown.
CREATE FUNCTION pg_my_temp_schema() RETURNS oid RETURN 0;
CREATE FUNCTION pg_is_other_temp_schema(id oid) RETURNS boolean RETURN false;
CREATE FUNCTION pg_relation_is_publishable(id regclass) RETURNS boolean RETURN false;
CREATE FUNCTION pg_get_expr(tree text, relation oid, pretty boolean) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_serial_sequence(relation text, name text) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_triggerdef(id oid, pretty boolean) RETURNS text RETURN NULL;
CREATE FUNCTION shobj_description(id oid, catalog name) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_functiondef(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_function_sqlbody(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_function_result(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_function_arguments(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_function_identity_arguments(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_partkeydef(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_statisticsobjdef(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_get_statisticsobjdef_columns(id oid) RETURNS text RETURN NULL;
CREATE FUNCTION pg_function_is_visible(id oid) RETURNS boolean RETURN NULL;
CREATE FUNCTION pg_collation_is_visible(id oid) RETURNS boolean RETURN NULL;
CREATE FUNCTION pg_operator_is_visible(id oid) RETURNS boolean RETURN NULL;
CREATE FUNCTION pg_opclass_is_visible(id oid) RETURNS boolean RETURN NULL;
CREATE FUNCTION pg_relation_size(id regclass) RETURNS bigint RETURN NULL;
CREATE FUNCTION pg_total_relation_size(id regclass) RETURNS bigint RETURN NULL;
CREATE FUNCTION pg_table_size(id regclass) RETURNS bigint RETURN NULL;
CREATE FUNCTION pg_indexes_size(id regclass) RETURNS bigint RETURN NULL;
CREATE FUNCTION pg_database_size(name name) RETURNS bigint RETURN NULL;

-- The answer to asyncpg's lookup of types.
CREATE VIEW "$array_types" AS
    SELECT oid, 'pg_catalog' AS ns, typname AS name, 'b'::bytea AS kind, NULL AS basetype, typelem AS elemtype,
        ','::bytea AS elemdelim, NULL AS range_subtype, NULL AS attrtypoids, NULL AS attrnames, 0 AS depth,
        NULL AS basetype_name, substr(typname, 2) AS elemtype_name, NULL AS range_subtype_name
    FROM pg_type WHERE typelem <> 0;

CREATE VIEW "$relations" AS
    SELECT c.oid, nspname, relname, relkind, relhasindex
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind <> 'i';

CREATE VIEW pg_tables AS
    SELECT nspname AS schemaname, relname AS tablename, 'foreshard' AS tableowner, NULL::text AS tablespace,
        relhasindex AS hasindexes, false AS hasrules, false AS hastriggers, false AS rowsecurity
    FROM "$relations" WHERE relkind = 'r';
CREATE VIEW pg_views AS
    SELECT nspname AS schemaname, relname AS viewname, 'foreshard' AS viewowner, pg_get_viewdef(oid::oid) AS definition
    FROM "$relations" WHERE relkind = 'v';
CREATE VIEW pg_matviews AS
    SELECT nspname AS schemaname, relname AS matviewname, 'foreshard' AS matviewowner, NULL::text AS tablespace,
        relhasindex AS hasindexes, true AS ispopulated, pg_get_viewdef(oid::oid) AS definition
    FROM "$relations" WHERE relkind = 'm';
CREATE VIEW pg_indexes AS
    SELECT nspname AS schemaname, relname AS tablename, conname AS indexname, NULL::text AS tablespace,
        pg_get_indexdef(conindid) AS indexdef
    FROM "$relations" r JOIN pg_constraint ON conrelid = r.oid;
CREATE VIEW pg_user AS
    SELECT rolname AS usename, oid AS usesysid, rolcreatedb AS usecreatedb, rolsuper AS usesuper,
        rolreplication AS userepl, rolbypassrls AS usebypassrls, '********' AS passwd, rolvaliduntil AS valuntil,
        rolconfig AS useconfig
    FROM pg_roles WHERE rolcanlogin;

CREATE VIEW "information_schema.schemata" AS
    SELECT current_database() AS catalog_name, nspname AS schema_name, 'foreshard' AS schema_owner
    FROM pg_namespace;

-- Unlike in PostgreSQL, these views include materialized views, so that every tool can list them.
CREATE VIEW "information_schema.tables" AS
    SELECT current_database() AS table_catalog, nspname AS table_schema, relname AS table_name,
        CASE relkind WHEN 'r' THEN 'BASE TABLE' ELSE 'VIEW' END AS table_type,
        CASE WHEN relkind = 'r' AND oid >= 16384 THEN 'YES' ELSE 'NO' END AS is_insertable_into, 'NO' AS is_typed
    FROM "$relations";

CREATE VIEW "information_schema.views" AS
    SELECT current_database() AS table_catalog, nspname AS table_schema, relname AS table_name,
        pg_get_viewdef(oid::oid) AS view_definition, 'NONE' AS check_option, 'NO' AS is_updatable,
        'NO' AS is_insertable_into
    FROM "$relations" WHERE relkind <> 'r';

CREATE VIEW "information_schema.columns" AS
    SELECT current_database() AS table_catalog, nspname AS table_schema, relname AS table_name,
        attname AS column_name, attnum::int AS ordinal_position, NULL::text AS column_default,
        CASE WHEN attnotnull THEN 'NO' ELSE 'YES' END AS is_nullable,
        CASE typelem WHEN 0 THEN format_type(atttypid) ELSE 'ARRAY' END AS data_type,
        _pg_char_max_length(atttypid, atttypmod) AS character_maximum_length,
        4 * _pg_char_max_length(atttypid, atttypmod) AS character_octet_length,
        _pg_numeric_precision(atttypid, atttypmod) AS numeric_precision,
        CASE WHEN atttypid = 1700 THEN 10 WHEN typcategory = 'N' THEN 2 END AS numeric_precision_radix,
        _pg_numeric_scale(atttypid, atttypmod) AS numeric_scale,
        _pg_datetime_precision(atttypid, atttypmod) AS datetime_precision,
        NULL::text AS character_set_name, NULL::text AS collation_name, NULL::text AS domain_schema,
        NULL::text AS domain_name, current_database() AS udt_catalog, 'pg_catalog' AS udt_schema,
        typname AS udt_name, attnum::text AS dtd_identifier, 'NO' AS is_identity,
        NULL::text AS identity_generation, 'NEVER' AS is_generated, NULL::text AS generation_expression
    FROM "$relations" r JOIN pg_attribute ON attrelid = r.oid JOIN pg_type t ON t.oid = atttypid;

CREATE VIEW "information_schema.table_constraints" AS
    SELECT current_database() AS constraint_catalog, nspname AS constraint_schema, conname AS constraint_name,
        current_database() AS table_catalog, nspname AS table_schema, relname AS table_name,
        'PRIMARY KEY' AS constraint_type, 'NO' AS is_deferrable, 'NO' AS initially_deferred, 'YES' AS enforced
    FROM "$relations" r JOIN pg_constraint ON conrelid = r.oid;

CREATE VIEW "information_schema.key_column_usage" AS
    SELECT current_database() AS constraint_catalog, nspname AS constraint_schema, conname AS constraint_name,
        current_database() AS table_catalog, nspname AS table_schema, relname AS table_name,
        attname AS column_name, attnum::int AS ordinal_position, NULL::int AS position_in_unique_constraint
    FROM "$relations" r JOIN pg_constraint ON conrelid = r.oid JOIN pg_attribute ON attrelid = conindid;

CREATE VIEW "information_schema.constraint_column_usage" AS
    SELECT table_catalog, table_schema, table_name, column_name, constraint_catalog, constraint_schema, constraint_name
    FROM "information_schema.key_column_usage";

CREATE VIEW "information_schema.referential_constraints" AS
    SELECT constraint_catalog, constraint_schema, constraint_name, constraint_catalog AS unique_constraint_catalog,
        constraint_schema AS unique_constraint_schema, constraint_name AS unique_constraint_name,
        'NONE' AS match_option, 'NO ACTION' AS update_rule, 'NO ACTION' AS delete_rule
    FROM "information_schema.table_constraints" WHERE constraint_type = 'FOREIGN KEY';

CREATE VIEW "information_schema.view_table_usage" AS
    SELECT current_database() AS view_catalog, v.nspname AS view_schema, v.relname AS view_name,
        current_database() AS table_catalog, t.nspname AS table_schema, t.relname AS table_name
    FROM "$relations" v JOIN pg_rewrite r ON ev_class = v.oid JOIN pg_depend ON objid = r.oid AND deptype = 'n'
    JOIN "$relations" t ON t.oid = refobjid;

CREATE VIEW "information_schema.table_privileges" AS
    SELECT 'foreshard' AS grantor, 'PUBLIC' AS grantee, table_catalog, table_schema, table_name,
        'SELECT' AS privilege_type, 'NO' AS is_grantable, 'YES' AS with_hierarchy
    FROM "information_schema.tables";

CREATE VIEW "information_schema.role_table_grants" AS
    SELECT * FROM "information_schema.table_privileges" WHERE grantee <> 'PUBLIC';
