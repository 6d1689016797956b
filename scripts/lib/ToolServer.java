// Runs Kafka's command-line tools one after the other in this JVM, which is started once. A call is a line
// of JSON on standard input, {"main": CLASS, "args": [...], "stdin": TEXT}; its answer is a line on
// standard output, {"code": N, "stdout": TEXT, "stderr": TEXT}.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.util.*;

public class ToolServer {
    /** Longer than the minute after which the tools themselves give up. */
    private static final long LIMIT_MS = 90_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Ends the tool where it calls exit. */
    private static final class Ended extends Error {
        Ended() { super("ended", null, false, false); }
    }

    private static volatile Integer code;
    private static final List<Runnable> hooks = Collections.synchronizedList(new ArrayList<>());

    public static void main(String[] words) throws Exception {
        InputStream in = System.in;
        PrintStream out = System.out;
        replaceExit();
        forbidExit();
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            out.println(JSON.writeValueAsString(run(JSON.readTree(line))));
            out.flush();
        }
        Runtime.getRuntime().halt(0);
    }

    private static Map<String, Object> run(JsonNode call) throws Exception {
        ByteArrayOutputStream stdout = new ByteArrayOutputStream();
        ByteArrayOutputStream stderr = new ByteArrayOutputStream();
        System.setOut(new PrintStream(stdout, true, "UTF-8"));
        System.setErr(new PrintStream(stderr, true, "UTF-8"));
        System.setIn(new ByteArrayInputStream(call.path("stdin").asText("").getBytes(StandardCharsets.UTF_8)));
        String[] args = JSON.convertValue(call.get("args"), String[].class);
        Method main = Class.forName(call.get("main").asText()).getMethod("main", String[].class);
        code = null;
        hooks.clear();
        Thread thread = new Thread(() -> {
            try {
                main.invoke(null, (Object) args);
            } catch (InvocationTargetException error) {
                if (error.getCause() instanceof Ended) return;
                error.getCause().printStackTrace();
                if (code == null) code = 1;
            } catch (IllegalAccessException error) {
                throw new IllegalStateException(error);
            }
        });
        thread.start();
        thread.join(LIMIT_MS);
        boolean isLate = thread.isAlive();
        for (Runnable hook : List.copyOf(hooks)) {
            Thread each = new Thread(hook);
            each.start();
            each.join(10_000);
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("code", isLate ? "SIGKILL" : code == null ? 0 : code);
        answer.put("stdout", stdout.toString(StandardCharsets.UTF_8));
        answer.put("stderr", stderr.toString(StandardCharsets.UTF_8));
        return answer;
    }

    /** What a tool prints after it called exit would never be seen: a caught Ended must not add to it. */
    private static void end(int status, Object message) {
        if (code == null) {
            code = status;
            if (message != null) System.err.println(message);
            System.setOut(new PrintStream(OutputStream.nullOutputStream()));
            System.setErr(new PrintStream(OutputStream.nullOutputStream()));
        }
        throw new Ended();
    }

    private static void replaceExit() throws Exception {
        Class<?> exit;
        try {
            exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
        } catch (ClassNotFoundException before44) {
            exit = Class.forName("org.apache.kafka.common.utils.Exit");
        }
        for (String name : List.of("setExitProcedure", "setHaltProcedure")) {
            replace(exit, name, args -> { end((int) args[0], args[1]); return null; });
        }
        replace(exit, "setShutdownHookAdder", args -> hooks.add((Runnable) args[1]));
    }

    /** The parser of some tools calls System.exit itself, which only a security manager can refuse. */
    @SuppressWarnings("removal")
    private static void forbidExit() {
        System.setSecurityManager(new SecurityManager() {
            @Override public void checkExit(int status) { end(status, null); }
            @Override public void checkPermission(java.security.Permission permission) { }
            @Override public void checkPermission(java.security.Permission permission, Object context) { }
        });
    }

    private interface Body { Object run(Object[] args); }

    private static void replace(Class<?> exit, String setter, Body body) throws Exception {
        for (Method method : exit.getMethods()) {
            if (!method.getName().equals(setter)) continue;
            Class<?> type = method.getParameterTypes()[0];
            InvocationHandler handler = (proxy, called, args) -> {
                body.run(args);
                return null;
            };
            method.invoke(null, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }
    }
}
