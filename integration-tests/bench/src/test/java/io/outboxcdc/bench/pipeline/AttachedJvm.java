package io.outboxcdc.bench.pipeline;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;

import java.io.IOException;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** A JMX connection to a JVM of the benchmark's stack. */
final class AttachedJvm implements AutoCloseable {

    private final JMXConnector jmx;

    @SuppressWarnings("BanJNDI") // the address comes from our own child process
    AttachedJvm(long pid) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                jmx = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to process " + pid, e);
        }
    }

    MBeanServerConnection beans() throws IOException {
        return jmx.getMBeanServerConnection();
    }

    @Override
    public void close() throws IOException {
        jmx.close();
    }
}
