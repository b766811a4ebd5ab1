package io.outboxcdc.pipeline.connect.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectReaderTest {

    private static final String TWO = """
            {"offsets": [
              {"partition": {"server": "outbox"}, "offset": {"lsn_proc": 500}},
              {"partition": {"server": "former"}, "offset": {"lsn_proc": 100}}]}""";

    @Test
    void theOffsetOfAFormerPrefixIsNotTakenForTheConnectors() throws IOException {
        JsonNode answer = new ObjectMapper().readTree(TWO);

        assertThat(ConnectReader.stored(answer, "outbox").flatMap(ConnectorOffset::processed))
                .contains(new Lsn(500));
        assertThat(ConnectReader.stored(answer, "new")).isEqualTo(Optional.empty());
    }
}
