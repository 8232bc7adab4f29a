package kontiki.node.kubelet.mount;

import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.ImageMount;
import org.jspecify.annotations.Nullable;

/** Mounts nothing, so that tests do not need root. */
public final class NoOpMounts implements Mounter {
  @Override
  public boolean mountTmpfs(Path directory, @Nullable Long maxBytes) {
    return false;
  }

  @Override
  public void bind(Path source, Path place) {}

  @Override
  public void mountImage(ImageMount source, Path directory) {}

  @Override
  public void mountNfs(String export, Path directory, List<String> options) {}

  @Override
  public boolean isMounted(Path place) {
    return false;
  }

  @Override
  public void makeShared(Path directory) {}

  @Override
  public void unmountBelow(Path directory) {}
}
