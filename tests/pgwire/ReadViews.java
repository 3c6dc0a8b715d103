// Prints what the JDBC driver sees of the job in tst_pg_clients.py.
import java.math.BigDecimal;
import java.sql.*;
import java.util.*;

public class ReadViews {
    static void print(ResultSet rows, String... columns) throws SQLException {
        List<String> cells = new ArrayList<>();
        while (rows.next())
            for (String column : columns) cells.add(String.valueOf(rows.getObject(column)));
        System.out.println(cells);
    }

    public static void main(String[] arguments) throws SQLException {
        Connection db = DriverManager.getConnection(arguments[0], "foreshard", arguments[1]);
        System.out.println(db.isValid(60) + " " + db.getSchema() + " " + db.getTransactionIsolation());
        DatabaseMetaData catalog = db.getMetaData();
        print(catalog.getCatalogs(), "TABLE_CAT");
        print(catalog.getSchemas(), "TABLE_SCHEM");
        print(catalog.getTables(null, "public", "%", new String[] {"VIEW"}), "TABLE_NAME");
        print(catalog.getColumns(null, "public", "spent", "%"), "COLUMN_NAME", "TYPE_NAME");
        print(catalog.getPrimaryKeys(null, "public", "spent"), "COLUMN_NAME");

        // The driver changes to binary results at the sixth execution.
        PreparedStatement lookup = db.prepareStatement(
            "SELECT *, '{}'::jsonb AS j FROM sales WHERE id = ? AND total > ? AND ts > ? AND id = ANY(?)");
        for (int i = 0; i < 8; ++i) {
            lookup.setInt(1, 2);
            lookup.setBigDecimal(2, new BigDecimal("1.25"));
            lookup.setTimestamp(3, new Timestamp(0));
            lookup.setArray(4, db.createArrayOf("int8", new Long[] {2L, 3L}));
            print(lookup.executeQuery(), "customer", "total", "ts", "j");
        }
        System.out.println(lookup.getMetaData().getColumnTypeName(4));

        db.setAutoCommit(false);
        Statement paged = db.createStatement();
        paged.setFetchSize(3);
        print(paged.executeQuery("SELECT id FROM sales ORDER BY id"), "id");
        ResultSet changes = paged.executeQuery("SUBSCRIBE spent");
        System.out.println(changes.next() + " " + changes.getLong("_diff"));
        db.commit();
    }
}
