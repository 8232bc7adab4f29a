package kontiki.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MedianRangeTest {
  @Test
  void medianOfOddCountIsMiddleValue() {
    assertThat(MedianRange.of(9, 1, 4)).isEqualTo(new MedianRange(4, 1, 9));
  }

  @Test
  void medianOfEvenCountIsMeanOfMiddleValues() {
    assertThat(MedianRange.of(8, 1, 4, 2)).isEqualTo(new MedianRange(3, 1, 8));
    assertThat(MedianRange.of(7)).isEqualTo(new MedianRange(7, 7, 7));
  }

  @Test
  void noFiniteSamplesGiveNaN() {
    assertThat(MedianRange.of().median()).isNaN();
    assertThat(MedianRange.of(Double.POSITIVE_INFINITY).median()).isNaN();
  }

  @Test
  void usesMedianOfPairwiseRatios() {
    var first = List.of(10.0, 100.0, 30.0);
    var second = List.of(10.0, 25.0, 20.0);
    assertThat(MedianRange.ofRatios(first, second, Double::doubleValue))
        .isEqualTo(new MedianRange(1.5, 1, 4));
  }

  @Test
  void skipsUnpairedRoundsAndZeroDenominators() {
    var first = List.of(1.0, 6.0, 9.0);
    assertThat(MedianRange.ofRatios(first, List.of(0.0, 3.0), Double::doubleValue))
        .isEqualTo(new MedianRange(2, 2, 2));
    assertThat(MedianRange.ofRatios(first, List.of(0.0), Double::doubleValue).median()).isNaN();
  }
}
