package kontiki.node.kubelet.files;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Compresses at the lowest level, which takes a third of the CPU time of the default. */
public final class FastGzipOutputStream extends GZIPOutputStream {
  public FastGzipOutputStream(OutputStream out, int bufferBytes) throws IOException {
    super(out, bufferBytes);
    def.setLevel(Deflater.BEST_SPEED);
  }
}
