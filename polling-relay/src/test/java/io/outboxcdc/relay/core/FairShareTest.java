package io.outboxcdc.relay.core;

import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class FairShareTest {

    @Test
    void sharesAddUpAndDifferByOneAtMost() {
        for (int shards = 1; shards <= 64; shards++) {
            for (int instances = 1; instances <= 10; instances++) {
                List<String> names = java.util.stream.IntStream.range(0, instances)
                        .mapToObj(i -> "i" + i)
                        .toList();
                int all = shards;
                List<Integer> shares = names.stream()
                        .map(name -> FairShare.of(all, names, name))
                        .toList();
                assertThat(shares.stream().mapToInt(share -> share).sum()).isEqualTo(shards);
                assertThat(shares).allMatch(share -> share == all / names.size() || share == all / names.size() + 1);
            }
        }
    }

    @Test
    void anInstanceThatIsNotListedYetCountsItself() {
        assertThat(FairShare.of(4, List.of("a"), "b")).isEqualTo(2);
    }
}
