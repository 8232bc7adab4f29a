package kontiki.node.kubelet.files;

import java.io.IOException;

/** Like {@link Runnable}, for code that does I/O. */
public interface IoAction {
  void run() throws IOException;
}
