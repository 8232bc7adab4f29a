package kontiki.node.gateway.route;

import java.util.List;

/** Route actions for tests. */
public final class TestRoutes {
  private TestRoutes() {}

  /** Returns an action that forwards requests unchanged to one backend. */
  public static RouteAction.Forward forwardTo(RouteBackend backend) {
    return new RouteAction.Forward(
        List.of(new RouteAction.WeightedBackend(1, backend)),
        HttpModifiers.NONE,
        RouteTimeouts.DEFAULT);
  }
}
