package kontiki.node.kubelet.task;

import java.util.ArrayList;
import java.util.List;

/** Periodic tasks that are stopped together. Not thread-safe. */
public final class PeriodicTasks implements AutoCloseable {
  private final List<PeriodicTask> tasks = new ArrayList<>();

  /** Starts a task. */
  public void repeat(String name, PeriodicTask.Iteration iteration) {
    PeriodicTask task = new PeriodicTask(name, iteration);
    tasks.add(task);
    task.start();
  }

  @Override
  public void close() {
    tasks.forEach(PeriodicTask::close);
  }
}
