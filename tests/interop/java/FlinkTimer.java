// Runs Flink SQL jobs in one cluster inside this JVM, so that later jobs find it warm. Commands on
// standard input, each answered with one line:
//   run FILE     runs the job to its end; answers its seconds and the CPU seconds of this process,
//                both from its first running task on
//   start FILE   answers once the job runs
//   cancel       ends the started job
// A file has SET, CREATE and INSERT statements, each ending with a semicolon at the end of a line.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

public final class FlinkTimer {
    private static final int TASKS = Runtime.getRuntime().availableProcessors();
    private static MiniCluster cluster;

    private static Configuration defaults() {
        var settings = new Configuration();
        for (String name : List.of("jobmanager.rpc.address", "jobmanager.bind-host", "rest.address",
                                   "rest.bind-address", "taskmanager.host", "taskmanager.bind-host"))
            settings.setString(name, "127.0.0.1");
        settings.setString("rest.bind-port", "0");
        settings.setString("taskmanager.memory.managed.size", "1g");
        settings.setString("parallelism.default", Integer.toString(TASKS));
        settings.setString("execution.checkpointing.interval", "1s");
        settings.setString("execution.checkpointing.dir", Path.of("checkpoints").toUri().toString());
        settings.setString("pipeline.object-reuse", "true");
        settings.setString("restart-strategy.type", "none");
        settings.setString("table.local-time-zone", "UTC");
        return settings;
    }

    private static JobID start(Path file) throws Exception {
        var settings = defaults();
        String[] statements = Files.readString(file).strip().split("(?m);$");
        for (String statement : statements)
            if (statement.strip().startsWith("SET"))
                settings.setString(statement.split("'")[1], statement.split("'")[3]);
        var streams = new StreamExecutionEnvironment(settings);
        var tables = StreamTableEnvironment.create(streams);
        var inserts = tables.createStatementSet();
        for (String statement : statements) {
            if (statement.strip().startsWith("INSERT")) inserts.addInsertSql(statement);
            else if (!statement.strip().startsWith("SET")) tables.executeSql(statement);
        }
        inserts.attachAsDataStream();
        JobID job = cluster.submitJob(streams.getStreamGraph().getJobGraph()).get().getJobID();
        var result = cluster.requestJobResult(job);
        while (!result.isDone() && moment(job, ExecutionState.RUNNING, false) == 0) Thread.sleep(10);
        return job;
    }

    // When the first or last task reached a state; 0: none has.
    private static long moment(JobID job, ExecutionState state, boolean last) throws Exception {
        long found = 0;
        for (var task : cluster.getArchivedExecutionGraph(job).get().getAllExecutionVertices()) {
            long at = task.getStateTimestamp(state);
            if (at > 0 && (found == 0 || (at > found) == last)) found = at;
        }
        return found;
    }

    private static double cpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static String finish(JobID job) throws Exception {
        double before = cpuSeconds();
        cluster.requestJobResult(job).get().toJobExecutionResult(FlinkTimer.class.getClassLoader());
        double cpu = cpuSeconds() - before;
        long millis =
            moment(job, ExecutionState.FINISHED, true) - moment(job, ExecutionState.RUNNING, false);
        return millis / 1e3 + " " + cpu;
    }

    public static void main(String[] arguments) throws Exception {
        cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
            .setConfiguration(defaults()).setCommonBindAddress("127.0.0.1")
            .setNumSlotsPerTaskManager(TASKS).build());
        cluster.start();
        var commands = new BufferedReader(new InputStreamReader(System.in));
        JobID job = null;
        for (String line; (line = commands.readLine()) != null;) {
            String[] words = line.split(" ", 2);
            try {
                if (words[0].equals("cancel")) {
                    cluster.cancelJob(job).get();
                    cluster.requestJobResult(job).get();
                } else {
                    job = start(Path.of(words[1]));
                }
                String answer = words[0].equals("run") ? finish(job) : "";
                System.gc();  // not while the other engine is measured
                System.out.println("ok " + answer);
            } catch (Exception failure) {
                failure.printStackTrace();
                System.out.println("failed");
            }
        }
        System.exit(0);
    }
}
