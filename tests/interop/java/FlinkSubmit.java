// FlinkSubmit FOLDER STATEMENT... submits the INSERT statements as one job to the cluster that
// FOLDER/config.yaml describes, and prints the job's id.
import java.util.Arrays;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.table.api.TableEnvironment;

public final class FlinkSubmit {
    public static void main(String[] arguments) {
        var tables = TableEnvironment.create(GlobalConfiguration.loadConfiguration(arguments[0]));
        var inserts = tables.createStatementSet();
        for (String statement : Arrays.copyOfRange(arguments, 1, arguments.length)) {
            if (statement.strip().startsWith("INSERT")) inserts.addInsertSql(statement);
            else tables.executeSql(statement);
        }
        System.out.println(inserts.execute().getJobClient().orElseThrow().getJobID());
        System.exit(0);
    }
}
