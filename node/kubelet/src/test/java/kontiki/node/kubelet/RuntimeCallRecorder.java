package kontiki.node.kubelet;

import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;

/** Records the calls to a container runtime, and blocks or fails chosen calls. */
public final class RuntimeCallRecorder {
  private static final Set<String> NOT_CANCELLABLE =
      Set.of("runPodSandbox", "createContainer", "startContainer");

  private static final String ERROR = "failed precondition";

  private final CriRuntime target;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
  private final Set<Call> failing = ConcurrentHashMap.newKeySet();

  private final Map<String, String> errorsByMethod = new ConcurrentHashMap<>();

  private record Call(String method, List<Object> arguments) {}

  /** Blocks matching calls until it is released. */
  public record Hold(String method, Object argument, CountDownLatch released) {
    public void release() {
      released.countDown();
    }
  }

  public RuntimeCallRecorder(CriRuntime target) {
    this.target = target;
  }

  public CriRuntime runtime() {
    return (CriRuntime)
        Proxy.newProxyInstance(
            CriRuntime.class.getClassLoader(),
            new Class<?>[] {CriRuntime.class},
            (_, method, arguments) -> call(method, arguments == null ? new Object[0] : arguments));
  }

  /** Blocks the calls of a method that have this argument. */
  public Hold hold(String method, Object argument) {
    Hold hold = new Hold(method, argument, new CountDownLatch(1));
    holds.add(hold);
    return hold;
  }

  /** Fails the calls of a method that have only this argument, until the result is run. */
  public Runnable fail(String method, Object argument) {
    Call call = new Call(method, List.of(argument));
    failing.add(call);
    return () -> failing.remove(call);
  }

  /** Fails all calls of a method, until the result is run. */
  public Runnable failAll(String method) {
    return failAll(method, ERROR);
  }

  public Runnable failAll(String method, String error) {
    errorsByMethod.put(method, error);
    return () -> errorsByMethod.remove(method);
  }

  /** Returns the arguments of each call of a method so far. */
  public List<List<Object>> of(String method) {
    return calls.stream().filter(call -> call.method.equals(method)).map(Call::arguments).toList();
  }

  /** Returns the arguments of each call of a method so far that has this argument. */
  public List<List<Object>> of(String method, Object argument) {
    return of(method).stream().filter(arguments -> arguments.contains(argument)).toList();
  }

  /** Waits for a matching call to start, and returns its arguments. */
  public List<Object> await(String method, Object argument) {
    KubeletUnderTest.await(
        () -> "no " + method + " with " + argument, () -> !of(method, argument).isEmpty());
    return of(method, argument).getFirst();
  }

  private Object call(Method method, Object[] arguments) throws Throwable {
    Call call = new Call(method.getName(), List.of(arguments));
    String error = failing.contains(call) ? ERROR : errorsByMethod.get(call.method);
    calls.add(call);
    if (error != null) {
      throw new CriException(CriException.Reason.FAILED, error);
    }
    try {
      for (Hold hold : holds) {
        if (hold.method.equals(call.method) && call.arguments.contains(hold.argument)) {
          if (NOT_CANCELLABLE.contains(call.method)) {
            Uninterruptibles.awaitUninterruptibly(hold.released);
          } else {
            hold.released.await();
          }
        }
      }
      return method.invoke(target, arguments);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw new CriException(CriException.Reason.FAILED, "cancelled");
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }
}
