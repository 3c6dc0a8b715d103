"""Prints what one Python client sees. Usage: read_views.py CLIENT URL"""
import asyncio
import sys

SALES = "SELECT id, customer, total, ts, tags FROM sales ORDER BY id"


def engine_of(url, driver):
    import sqlalchemy
    # Foreshard's default path also has the schema of the status tables.
    return sqlalchemy.create_engine(url.replace("postgresql:", f"postgresql+{driver}:"),
                                    connect_args={"options": "-c search_path=public"})


def reflect(url, driver):
    import sqlalchemy
    engine = engine_of(url, driver)
    inspector = sqlalchemy.inspect(engine)
    print(inspector.default_schema_name, sorted(inspector.get_view_names()),
          inspector.get_table_names(), inspector.get_materialized_view_names(),
          inspector.get_sequence_names(), inspector.get_enums(), inspector.get_domains(),
          inspector.has_table("sales"), inspector.has_table("none"), inspector.has_schema("public"),
          inspector.get_indexes("sales"), inspector.get_foreign_keys("sales"))
    print(inspector.get_pk_constraint("sales"), inspector.get_unique_constraints("sales"),
          "SELECT customer," in inspector.get_view_definition("spent").replace("orders.", "")
          .replace("sales.", ""))
    metadata = sqlalchemy.MetaData()
    metadata.reflect(engine, views=True)
    for name, table in sorted(metadata.tables.items()):
        print(name, [(column.name, str(column.type), column.nullable) for column in table.columns])
    sales = metadata.tables["sales"]
    with engine.connect() as connection:
        print(connection.execute(
            sqlalchemy.select(sales).where(sales.c.id.in_([1, 3]), sales.c.total > 1)
            .order_by(sales.c.id).limit(5)).all())


def pandas_frames(url):
    import pandas
    engine = engine_of(url, "psycopg")
    print(pandas.read_sql(SALES, engine).to_csv())
    print(pandas.read_sql_table("spent", engine).sort_values("total").to_csv(index=False))


def polars_frame(url, engine):
    import polars
    frame = polars.read_database_uri(SALES, url, engine=engine)
    print(frame.schema, frame.rows())


def adbc_objects(url):
    from adbc_driver_postgresql import dbapi
    with dbapi.connect(url) as connection:
        print(connection.adbc_get_table_schema("sales"))
        objects = connection.adbc_get_objects(db_schema_filter="public")
        for database in objects.read_all().to_pylist():
            for schema in database["catalog_db_schemas"]:
                print(sorted((table["table_name"], table["table_type"],
                              [column["column_name"] for column in table["table_columns"]])
                             for table in schema["db_schema_tables"]))


async def asyncpg_pool(url):
    import asyncpg
    async with asyncpg.create_pool(url, min_size=2, max_size=2) as pool:
        print(await pool.fetch(SALES))
        print(await asyncio.gather(*(
            pool.fetchval("SELECT sum(total) FROM sales WHERE id = ANY($1)", [n, n + 1])
            for n in range(4))))
        async with pool.acquire() as connection, connection.transaction(readonly=True):
            await connection.set_type_codec("json", encoder=str, decoder=len, schema="pg_catalog")
            print([row async for row in connection.cursor(
                "SELECT '[1]'::json AS j, ARRAY[1.5] AS a")])


CLIENTS = {"psycopg": lambda url: reflect(url, "psycopg"),
           "psycopg2": lambda url: reflect(url, "psycopg2"),
           "pandas": pandas_frames,
           "adbc": lambda url: (polars_frame(url, "adbc"), adbc_objects(url)),
           "connectorx": lambda url: polars_frame(url, "connectorx"),
           "asyncpg": lambda url: asyncio.run(asyncpg_pool(url))}

if __name__ == "__main__":
    CLIENTS[sys.argv[1]](sys.argv[2])
