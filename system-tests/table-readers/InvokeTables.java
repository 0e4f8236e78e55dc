import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import java.lang.reflect.Proxy;
import java.util.Map;

/** Invokes a Lambda function once, from its package on the class path. The argument is the class of its handler. */
public class InvokeTables {
    @SuppressWarnings("unchecked")
    public static void main(String[] arguments) throws Exception {
        Context context = (Context) Proxy.newProxyInstance(
                Context.class.getClassLoader(),
                new Class<?>[] {Context.class},
                (proxy, method, values) -> method.getName().equals("getRemainingTimeInMillis") ? 300_000 : "tables");
        RequestHandler<Object, ?> handler = (RequestHandler<Object, ?>)
                Class.forName(arguments[0]).getConstructor().newInstance();
        System.out.println(handler.handleRequest(Map.of(), context));
    }
}
