package kontiki.node.setup.bootstrap.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class StepPrinterTest {
  @Test
  void countsFromTheStartOfTheJvm() {
    StepPrinter printer = new StepPrinter(new PrintWriter(Writer.nullWriter()));
    long before = ManagementFactory.getRuntimeMXBean().getUptime();
    double seconds = printer.seconds();
    long after = ManagementFactory.getRuntimeMXBean().getUptime();
    assertThat(seconds).isBetween(before / 1000.0, after / 1000.0);
  }
}
