// Prints what node-postgres sees. Usage: read_views.js URL
const { Pool } = require("pg");

async function main() {
    const pool = new Pool({ connectionString: process.argv[2], max: 2 });
    const show = async (query) => console.log(JSON.stringify((await pool.query(query)).rows));
    await show("SELECT * FROM sales ORDER BY id");
    for (const values of [[[1, 2], 1], [[3], 10.25]])
        await show({ name: "some", values,
                     text: "SELECT id FROM sales WHERE id = ANY($1) AND total >= $2 ORDER BY 1" });
    await show(`SELECT column_name, data_type, udt_name, numeric_precision, numeric_scale
        FROM information_schema.columns WHERE table_name = 'sales' ORDER BY ordinal_position`);
    await pool.query("SELECT * FROM missing").catch((error) => console.log(error.code));
    await pool.end();
}

main();
