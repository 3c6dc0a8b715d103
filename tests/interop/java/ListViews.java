// Prints what the JDBC driver sees. Usage: ListViews URL
import java.sql.*;
import java.util.*;

public class ListViews {
    static void show(ResultSet rows, String... columns) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next())
            for (String column : columns) values.add(rows.getString(column));
        System.out.println(values);
    }

    public static void main(String[] arguments) throws SQLException {
        try (Connection connection = DriverManager.getConnection(arguments[0])) {
            DatabaseMetaData meta = connection.getMetaData();
            show(meta.getSchemas(null, "p%"), "TABLE_SCHEM");
            show(meta.getTables(null, "public", "%", null), "TABLE_NAME", "TABLE_TYPE");
            show(meta.getColumns(null, "public", "sales", "%"), "COLUMN_NAME", "TYPE_NAME",
                 "COLUMN_SIZE", "DECIMAL_DIGITS", "IS_NULLABLE");
            show(meta.getPrimaryKeys(null, "public", "sales"), "COLUMN_NAME");
            show(meta.getIndexInfo(null, "public", "sales", false, true), "INDEX_NAME");
            show(meta.getImportedKeys(null, "public", "sales"), "FK_NAME");
            show(meta.getFunctions(null, "public", "%"), "FUNCTION_NAME");
            show(meta.getProcedures(null, "public", "%"), "PROCEDURE_NAME");
            show(meta.getUDTs(null, "public", "int%", null), "TYPE_NAME");
            System.out.println(meta.getTypeInfo().next() + " " + meta.getMaxColumnNameLength());
            PreparedStatement query = connection.prepareStatement(
                "SELECT * FROM sales WHERE id = ANY(?) ORDER BY id");
            query.setArray(1, connection.createArrayOf("int8", new Long[] {1L, 3L}));
            for (int i = 0; i < 6; ++i) show(query.executeQuery(), "id", "total", "ts");
            ResultSet rows = query.executeQuery();
            rows.next();
            System.out.println(Arrays.toString((Object[]) rows.getArray("tags").getArray()));
        }
    }
}
