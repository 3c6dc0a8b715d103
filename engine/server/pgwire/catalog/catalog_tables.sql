-- The tables of pg_catalog, with the columns and oids that they have in PostgreSQL 15. Only a column
-- marked NULL can be NULL. catalog_rows.cpp fills those tables whose kind of object exists here.

CREATE TABLE pg_aggregate (aggfnoid regproc, aggkind "char", aggnumdirectargs int2,
    aggtransfn regproc, aggfinalfn regproc, aggcombinefn regproc, aggserialfn regproc,
    aggdeserialfn regproc, aggmtransfn regproc, aggminvtransfn regproc, aggmfinalfn regproc,
    aggfinalextra bool, aggmfinalextra bool, aggfinalmodify "char", aggmfinalmodify "char",
    aggsortop oid, aggtranstype oid, aggtransspace int4, aggmtranstype oid, aggmtransspace int4,
    agginitval text NULL, aggminitval text NULL) WITH (oid = 2600);
CREATE TABLE pg_am (oid oid, amname name, amhandler regproc, amtype "char") WITH (oid = 2601);
CREATE TABLE pg_amop (oid oid, amopfamily oid, amoplefttype oid, amoprighttype oid,
    amopstrategy int2, amoppurpose "char", amopopr oid, amopmethod oid, amopsortfamily oid)
    WITH (oid = 2602);
CREATE TABLE pg_amproc (oid oid, amprocfamily oid, amproclefttype oid, amprocrighttype oid,
    amprocnum int2, amproc regproc) WITH (oid = 2603);
CREATE TABLE pg_attrdef (oid oid, adrelid oid, adnum int2, adbin text) WITH (oid = 2604);
CREATE TABLE pg_attribute (attrelid oid, attname name, atttypid oid, attstattarget int4,
    attlen int2, attnum int2, attndims int4, attcacheoff int4, atttypmod int4, attbyval bool,
    attalign "char", attstorage "char", attcompression "char", attnotnull bool, atthasdef bool,
    atthasmissing bool, attidentity "char", attgenerated "char", attisdropped bool, attislocal bool,
    attinhcount int4, attcollation oid, attacl text[] NULL, attoptions text[] NULL,
    attfdwoptions text[] NULL, attmissingval text[] NULL) WITH (oid = 1249);
CREATE TABLE pg_auth_members (roleid oid, member oid, grantor oid, admin_option bool)
    WITH (oid = 1261);
CREATE TABLE pg_cast (oid oid, castsource oid, casttarget oid, castfunc oid, castcontext "char",
    castmethod "char") WITH (oid = 2605);
CREATE TABLE pg_class (oid oid, relname name, relnamespace oid, reltype oid, reloftype oid,
    relowner oid, relam oid, relfilenode oid, reltablespace oid, relpages int4, reltuples float4,
    relallvisible int4, reltoastrelid oid, relhasindex bool, relisshared bool,
    relpersistence "char", relkind "char", relnatts int2, relchecks int2, relhasrules bool,
    relhastriggers bool, relhassubclass bool, relrowsecurity bool, relforcerowsecurity bool,
    relispopulated bool, relreplident "char", relispartition bool, relrewrite oid, relfrozenxid oid,
    relminmxid oid, relacl text[] NULL, reloptions text[] NULL, relpartbound text NULL)
    WITH (oid = 1259);
CREATE TABLE pg_collation (oid oid, collname name, collnamespace oid, collowner oid,
    collprovider "char", collisdeterministic bool, collencoding int4, collcollate text NULL,
    collctype text NULL, colliculocale text NULL, collversion text NULL) WITH (oid = 3456);
CREATE TABLE pg_constraint (oid oid, conname name, connamespace oid, contype "char",
    condeferrable bool, condeferred bool, convalidated bool, conrelid oid, contypid oid,
    conindid oid, conparentid oid, confrelid oid, confupdtype "char", confdeltype "char",
    confmatchtype "char", conislocal bool, coninhcount int4, connoinherit bool, conkey int2[] NULL,
    confkey int2[] NULL, conpfeqop oid[] NULL, conppeqop oid[] NULL, conffeqop oid[] NULL,
    confdelsetcols int2[] NULL, conexclop oid[] NULL, conbin text NULL) WITH (oid = 2606);
CREATE TABLE pg_conversion (oid oid, conname name, connamespace oid, conowner oid,
    conforencoding int4, contoencoding int4, conproc regproc, condefault bool) WITH (oid = 2607);
CREATE TABLE pg_database (oid oid, datname name, datdba oid, encoding int4, datlocprovider "char",
    datistemplate bool, datallowconn bool, datconnlimit int4, datfrozenxid oid, datminmxid oid,
    dattablespace oid, datcollate text, datctype text, daticulocale text NULL,
    datcollversion text NULL, datacl text[] NULL) WITH (oid = 1262);
CREATE TABLE pg_db_role_setting (setdatabase oid, setrole oid, setconfig text[] NULL)
    WITH (oid = 2964);
CREATE TABLE pg_default_acl (oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype "char",
    defaclacl text[]) WITH (oid = 826);
CREATE TABLE pg_depend (classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid,
    refobjsubid int4, deptype "char") WITH (oid = 2608);
CREATE TABLE pg_description (objoid oid, classoid oid, objsubid int4, description text)
    WITH (oid = 2609);
CREATE TABLE pg_enum (oid oid, enumtypid oid, enumsortorder float4, enumlabel name)
    WITH (oid = 3501);
CREATE TABLE pg_event_trigger (oid oid, evtname name, evtevent name, evtowner oid, evtfoid oid,
    evtenabled "char", evttags text[] NULL) WITH (oid = 3466);
CREATE TABLE pg_extension (oid oid, extname name, extowner oid, extnamespace oid,
    extrelocatable bool, extversion text, extconfig oid[] NULL, extcondition text[] NULL)
    WITH (oid = 3079);
CREATE TABLE pg_foreign_data_wrapper (oid oid, fdwname name, fdwowner oid, fdwhandler oid,
    fdwvalidator oid, fdwacl text[] NULL, fdwoptions text[] NULL) WITH (oid = 2328);
CREATE TABLE pg_foreign_server (oid oid, srvname name, srvowner oid, srvfdw oid, srvtype text NULL,
    srvversion text NULL, srvacl text[] NULL, srvoptions text[] NULL) WITH (oid = 1417);
CREATE TABLE pg_foreign_table (ftrelid oid, ftserver oid, ftoptions text[] NULL) WITH (oid = 3118);
CREATE TABLE pg_index (indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2,
    indisunique bool, indnullsnotdistinct bool, indisprimary bool, indisexclusion bool,
    indimmediate bool, indisclustered bool, indisvalid bool, indcheckxmin bool, indisready bool,
    indislive bool, indisreplident bool, indkey int2vector, indcollation oidvector,
    indclass oidvector, indoption int2vector, indexprs text NULL, indpred text NULL)
    WITH (oid = 2610);
CREATE TABLE pg_inherits (inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool)
    WITH (oid = 2611);
CREATE TABLE pg_init_privs (objoid oid, classoid oid, objsubid int4, privtype "char",
    initprivs text[]) WITH (oid = 3394);
CREATE TABLE pg_language (oid oid, lanname name, lanowner oid, lanispl bool, lanpltrusted bool,
    lanplcallfoid oid, laninline oid, lanvalidator oid, lanacl text[] NULL) WITH (oid = 2612);
CREATE TABLE pg_largeobject_metadata (oid oid, lomowner oid, lomacl text[] NULL) WITH (oid = 2995);
CREATE TABLE pg_namespace (oid oid, nspname name, nspowner oid, nspacl text[] NULL)
    WITH (oid = 2615);
CREATE TABLE pg_opclass (oid oid, opcmethod oid, opcname name, opcnamespace oid, opcowner oid,
    opcfamily oid, opcintype oid, opcdefault bool, opckeytype oid) WITH (oid = 2616);
CREATE TABLE pg_operator (oid oid, oprname name, oprnamespace oid, oprowner oid, oprkind "char",
    oprcanmerge bool, oprcanhash bool, oprleft oid, oprright oid, oprresult oid, oprcom oid,
    oprnegate oid, oprcode regproc, oprrest regproc, oprjoin regproc) WITH (oid = 2617);
CREATE TABLE pg_opfamily (oid oid, opfmethod oid, opfname name, opfnamespace oid, opfowner oid)
    WITH (oid = 2753);
CREATE TABLE pg_partitioned_table (partrelid oid, partstrat "char", partnatts int2, partdefid oid,
    partattrs int2vector, partclass oidvector, partcollation oidvector, partexprs text NULL)
    WITH (oid = 3350);
CREATE TABLE pg_policy (oid oid, polname name, polrelid oid, polcmd "char", polpermissive bool,
    polroles oid[], polqual text NULL, polwithcheck text NULL) WITH (oid = 3256);
CREATE TABLE pg_proc (oid oid, proname name, pronamespace oid, proowner oid, prolang oid,
    procost float4, prorows float4, provariadic oid, prosupport regproc, prokind "char",
    prosecdef bool, proleakproof bool, proisstrict bool, proretset bool, provolatile "char",
    proparallel "char", pronargs int2, pronargdefaults int2, prorettype oid, proargtypes oidvector,
    proallargtypes oid[] NULL, proargmodes text[] NULL, proargnames text[] NULL,
    proargdefaults text NULL, protrftypes oid[] NULL, prosrc text, probin text NULL,
    prosqlbody text NULL, proconfig text[] NULL, proacl text[] NULL) WITH (oid = 1255);
CREATE TABLE pg_publication (oid oid, pubname name, pubowner oid, puballtables bool, pubinsert bool,
    pubupdate bool, pubdelete bool, pubtruncate bool, pubviaroot bool) WITH (oid = 6104);
CREATE TABLE pg_publication_namespace (oid oid, pnpubid oid, pnnspid oid) WITH (oid = 6237);
CREATE TABLE pg_publication_rel (oid oid, prpubid oid, prrelid oid, prqual text NULL,
    prattrs int2vector NULL) WITH (oid = 6106);
CREATE TABLE pg_range (rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid,
    rngsubopc oid, rngcanonical regproc, rngsubdiff regproc) WITH (oid = 3541);
CREATE TABLE pg_rewrite (oid oid, rulename name, ev_class oid, ev_type "char", ev_enabled "char",
    is_instead bool, ev_qual text, ev_action text) WITH (oid = 2618);
CREATE TABLE pg_roles (rolname name NULL, rolsuper bool, rolinherit bool, rolcreaterole bool,
    rolcreatedb bool, rolcanlogin bool, rolreplication bool, rolconnlimit int4 NULL,
    rolpassword text NULL, rolvaliduntil timestamptz NULL, rolbypassrls bool, rolconfig text[] NULL,
    oid oid NULL) WITH (oid = 12000);
CREATE TABLE pg_seclabel (objoid oid, classoid oid, objsubid int4, provider text, label text)
    WITH (oid = 3596);
CREATE TABLE pg_seclabels (objoid oid NULL, classoid oid NULL, objsubid int4 NULL,
    objtype text NULL, objnamespace oid NULL, objname text NULL, provider text NULL,
    label text NULL) WITH (oid = 12099);
CREATE TABLE pg_sequence (seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8,
    seqmin int8, seqcache int8, seqcycle bool) WITH (oid = 2224);
CREATE TABLE pg_sequences (schemaname name NULL, sequencename name NULL, sequenceowner name NULL,
    data_type oid NULL, start_value int8 NULL, min_value int8 NULL, max_value int8 NULL,
    increment_by int8 NULL, cycle bool NULL, cache_size int8 NULL, last_value int8 NULL)
    WITH (oid = 12048);
CREATE TABLE pg_settings (name text NULL, setting text NULL, unit text NULL, category text NULL,
    short_desc text NULL, extra_desc text NULL, context text NULL, vartype text NULL,
    source text NULL, min_val text NULL, max_val text NULL, enumvals text[] NULL,
    boot_val text NULL, reset_val text NULL, sourcefile text NULL, sourceline int4 NULL,
    pending_restart bool NULL) WITH (oid = 12104);
CREATE TABLE pg_shdepend (dbid oid, classid oid, objid oid, objsubid int4, refclassid oid,
    refobjid oid, deptype "char") WITH (oid = 1214);
CREATE TABLE pg_shdescription (objoid oid, classoid oid, description text) WITH (oid = 2396);
CREATE TABLE pg_shseclabel (objoid oid, classoid oid, provider text, label text) WITH (oid = 3592);
CREATE TABLE pg_statistic_ext (oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid,
    stxstattarget int4, stxkeys int2vector, stxkind text[], stxexprs text NULL) WITH (oid = 3381);
CREATE TABLE pg_subscription (oid oid, subdbid oid, subskiplsn text, subname name, subowner oid,
    subenabled bool, subbinary bool, substream bool, subtwophasestate "char", subdisableonerr bool,
    subconninfo text, subslotname name NULL, subsynccommit text, subpublications text[])
    WITH (oid = 6100);
CREATE TABLE pg_subscription_rel (srsubid oid, srrelid oid, srsubstate "char", srsublsn text NULL)
    WITH (oid = 6102);
CREATE TABLE pg_tablespace (oid oid, spcname name, spcowner oid, spcacl text[] NULL,
    spcoptions text[] NULL) WITH (oid = 1213);
CREATE TABLE pg_transform (oid oid, trftype oid, trflang oid, trffromsql regproc, trftosql regproc)
    WITH (oid = 3576);
CREATE TABLE pg_trigger (oid oid, tgrelid oid, tgparentid oid, tgname name, tgfoid oid, tgtype int2,
    tgenabled "char", tgisinternal bool, tgconstrrelid oid, tgconstrindid oid, tgconstraint oid,
    tgdeferrable bool, tginitdeferred bool, tgnargs int2, tgattr int2vector, tgargs bytea,
    tgqual text NULL, tgoldtable name NULL, tgnewtable name NULL) WITH (oid = 2620);
CREATE TABLE pg_ts_config (oid oid, cfgname name, cfgnamespace oid, cfgowner oid, cfgparser oid)
    WITH (oid = 3602);
CREATE TABLE pg_ts_config_map (mapcfg oid, maptokentype int4, mapseqno int4, mapdict oid)
    WITH (oid = 3603);
CREATE TABLE pg_ts_dict (oid oid, dictname name, dictnamespace oid, dictowner oid, dicttemplate oid,
    dictinitoption text NULL) WITH (oid = 3600);
CREATE TABLE pg_ts_parser (oid oid, prsname name, prsnamespace oid, prsstart regproc,
    prstoken regproc, prsend regproc, prsheadline regproc, prslextype regproc) WITH (oid = 3601);
CREATE TABLE pg_ts_template (oid oid, tmplname name, tmplnamespace oid, tmplinit regproc,
    tmpllexize regproc) WITH (oid = 3764);
CREATE TABLE pg_type (oid oid, typname name, typnamespace oid, typowner oid, typlen int2,
    typbyval bool, typtype "char", typcategory "char", typispreferred bool, typisdefined bool,
    typdelim "char", typrelid oid, typsubscript regproc, typelem oid, typarray oid,
    typinput regproc, typoutput regproc, typreceive regproc, typsend regproc, typmodin regproc,
    typmodout regproc, typanalyze regproc, typalign "char", typstorage "char", typnotnull bool,
    typbasetype oid, typtypmod int4, typndims int4, typcollation oid, typdefaultbin text NULL,
    typdefault text NULL, typacl text[] NULL) WITH (oid = 1247);
CREATE TABLE pg_user_mappings (umid oid NULL, srvid oid NULL, srvname name NULL, umuser oid NULL,
    usename name NULL, umoptions text[] NULL) WITH (oid = 12327);
