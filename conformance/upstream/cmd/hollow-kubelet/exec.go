package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"

	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
	critest "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/cri-streaming/pkg/streaming"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

// cgroupReader answers the commands with which upstream's resize specs read a container's cgroup. It runs nothing: the answers are the
// values that the kubelet last gave to the runtime, as cgroup v1 shows them.
type cgroupReader struct{ *critest.FakeRuntimeService }

// serveExec starts the server to which the kubelet forwards exec requests.
func serveExec(fake *critest.FakeRuntimeService) streaming.Server {
	config := streaming.DefaultConfig
	config.Addr = net.JoinHostPort(*ip, "0")
	server := must(streaming.NewServer(config, cgroupReader{fake}))
	go func() { check(server.Start(true)) }()
	return server
}

func (r cgroupReader) Exec(_ context.Context, id string, command []string, _ io.Reader, out, _ io.WriteCloser, _ bool,
	_ <-chan remotecommand.TerminalSize) error {
	resources, err := r.resourcesOf(id)
	if err != nil {
		return err
	}
	switch script := command[len(command)-1]; script {
	case "mount -t cgroup2": // no output means cgroup v1
	case "head -n 1 /sys/fs/cgroup/cpu/cpu.shares":
		_, err = fmt.Fprintln(out, resources.GetCpuShares())
	case "head -n 1 /sys/fs/cgroup/cpu/cpu.cfs_quota_us":
		_, err = fmt.Fprintln(out, cmp.Or(resources.GetCpuQuota(), -1))
	case "head -n 1 /sys/fs/cgroup/memory/memory.limit_in_bytes":
		_, err = fmt.Fprintln(out, resources.GetMemoryLimitInBytes())
	default:
		err = fmt.Errorf("a hollow container cannot run %q", script)
	}
	return err
}

func (r cgroupReader) resourcesOf(id string) (*cri.LinuxContainerResources, error) {
	response, err := r.ContainerStatus(context.Background(), id, false)
	return response.GetStatus().GetResources().GetLinux(), err
}

func (cgroupReader) Attach(context.Context, string, io.Reader, io.WriteCloser, io.WriteCloser, bool, <-chan remotecommand.TerminalSize) error {
	return errors.ErrUnsupported
}

func (cgroupReader) PortForward(context.Context, string, int32, io.ReadWriteCloser) error {
	return errors.ErrUnsupported
}
