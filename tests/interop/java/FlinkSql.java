// Runs a file of Flink SQL statements in this JVM, with exactly-once checkpoints, until every
// INSERT has finished. A statement ends with a semicolon at the end of a line.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;

public final class FlinkSql {
    public static void main(String[] arguments) throws Exception {
        var settings = new Configuration();
        for (String name : List.of("jobmanager.rpc.address", "jobmanager.bind-host", "rest.address",
                                   "rest.bind-address", "taskmanager.host", "taskmanager.bind-host"))
            settings.setString(name, "127.0.0.1");
        settings.setString("rest.bind-port", "0");
        settings.setString("parallelism.default", "1");
        settings.setString("execution.checkpointing.interval", "1s");
        settings.setString("restart-strategy.type", "none");
        settings.setString("table.local-time-zone", "UTC");

        var tables = TableEnvironment.create(settings);
        var inserts = tables.createStatementSet();
        for (String statement : Files.readString(Path.of(arguments[0])).strip().split("(?m);$")) {
            if (statement.strip().startsWith("INSERT")) inserts.addInsertSql(statement);
            else tables.executeSql(statement);
        }
        inserts.execute().await();
    }
}
