package kontiki.orchestrator.controllers;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.client.WorkLoop;

/**
 * A control loop. Its constructor adds its work loops and registers handlers on the shared
 * informers. It acts only through its work loops, which run while this process is the leader.
 */
public abstract class Controller {
  protected final InstantSource clock;
  private final String name;
  private final List<WorkLoop<?>> loops = new ArrayList<>();

  protected Controller(String name, ControllerContext context) {
    this.name = name;
    this.clock = context.clock();
  }

  /** Returns the name used in logs and in {@code --controllers}, such as {@code replicaset}. */
  public final String name() {
    return name;
  }

  public final List<WorkLoop<?>> loops() {
    return List.copyOf(loops);
  }

  /** Adds a work loop. Only the constructor may call this. */
  protected final void addLoop(WorkLoop<?> loop) {
    loops.add(loop);
  }
}
