package io.outboxcdc.operations.slot;

import io.outboxcdc.operations.slot.SlotStream.Change;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Relation;
import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/** The changes of a transaction that may still abort. There can be millions, so their ids wait in a temporary file. */
final class StreamedTransaction implements AutoCloseable {
    /** What is left of a change without its text. A transaction has few different ones. */
    private record Shape(Kind kind, @Nullable TableName table, boolean hasText) {}

    private record Spool(FileChannel file, DataOutputStream out) {}

    private final long id;
    private final Map<Integer, Relation> relations = new HashMap<>();
    private final List<Shape> shapes = new ArrayList<>();
    private final Set<Long> aborted = new HashSet<>();
    private @Nullable Spool spool;
    private long size;

    StreamedTransaction(long id) {
        this.id = id;
    }

    Map<Integer, Relation> relations() {
        return relations;
    }

    void add(long subtransaction, Change change) throws SQLException {
        Shape shape = new Shape(change.kind(), change.table(), change.text() != null);
        if (!shapes.contains(shape)) {
            shapes.add(shape);
        }
        try {
            if (spool == null) {
                FileChannel file =
                        FileChannel.open(Files.createTempFile("outbox-slot", ""), READ, WRITE, DELETE_ON_CLOSE);
                spool = new Spool(file, new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file))));
            }
            spool.out.writeLong(subtransaction);
            spool.out.writeInt(shapes.indexOf(shape));
            spool.out.writeUTF(String.valueOf(change.text()));
            size++;
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** Returns whether that ends the whole transaction. */
    boolean abort(long subtransaction) throws SQLException {
        aborted.add(subtransaction);
        if (subtransaction == id) {
            close();
        }
        return subtransaction == id;
    }

    void reportTo(SlotStream.Listener listener) throws SQLException {
        if (spool == null) {
            return;
        }
        try {
            spool.out.flush();
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(Channels.newInputStream(spool.file.position(0))));
            for (long read = 0; read < size; read++) {
                long subtransaction = in.readLong();
                Shape shape = shapes.get(in.readInt());
                String text = in.readUTF();
                if (!aborted.contains(subtransaction)) {
                    listener.changed(new Change(shape.kind, shape.table, shape.hasText ? text : null), id);
                }
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    @Override
    public void close() throws SQLException {
        try {
            if (spool != null) {
                spool.file.close();
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static SQLException unusable(IOException cause) {
        return new SQLException("a large transaction needs a temporary file in java.io.tmpdir: " + cause, cause);
    }
}
