package main

import (
	"context"
	"strings"
	"time"

	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
	critest "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/cri-streaming/pkg/streaming"
)

// Annotations of a pod set the times that its containers take, such as "3s". Without them a container runs until it is stopped, and
// everything else takes no time. A container whose name starts with "init" exits with 0 at once.
const (
	runTime      = "hollow/run"      // until the container exits with 0
	crashTime    = "hollow/crash"    // until the container exits with 1
	stopTime     = "hollow/stop"     // from SIGTERM until the container exits
	resizeTime   = "hollow/resize"   // for a change of the container's resources
	teardownTime = "hollow/teardown" // for stopping the pod's sandbox
)

// runtime is upstream's fake container runtime, with times, exit codes and resources in a container's status.
type runtime struct {
	*critest.FakeRuntimeService
	streams streaming.Server
}

func newRuntime() runtime {
	fake := critest.NewFakeRuntimeService()
	fake.FakeStatus = &cri.RuntimeStatus{Conditions: []*cri.RuntimeCondition{
		{Type: cri.RuntimeReady, Status: true},
		{Type: cri.NetworkReady, Status: true},
	}}
	return runtime{fake, serveExec(fake)}
}

func (r runtime) StartContainer(ctx context.Context, id string) error {
	if err := r.FakeRuntimeService.StartContainer(ctx, id); err != nil {
		return err
	}
	r.Lock()
	container := r.Containers[id]
	container.Resources = &cri.ContainerResources{Linux: container.LinuxResources}
	isInit := strings.HasPrefix(container.Metadata.Name, "init")
	r.Unlock()

	if isInit {
		r.exit(id, 0)
	} else if duration := r.containerTime(id, runTime); duration > 0 {
		time.AfterFunc(duration, func() { r.exit(id, 0) })
	} else if duration := r.containerTime(id, crashTime); duration > 0 {
		time.AfterFunc(duration, func() { r.exit(id, 1) })
	}
	return nil
}

// StopContainer ends a container with the exit code 143, as most batch programs end. An image named "pause" exits with 0, as servers do.
func (r runtime) StopContainer(ctx context.Context, id string, graceSeconds int64) error {
	select {
	case <-time.After(min(r.containerTime(id, stopTime), time.Duration(graceSeconds)*time.Second)):
	case <-ctx.Done():
		return ctx.Err()
	}
	r.Lock()
	isServer := r.Containers[id] != nil && strings.Contains(r.Containers[id].ImageRef, "pause")
	r.Unlock()

	if isServer {
		r.exit(id, 0)
	} else {
		r.exit(id, 143)
	}
	return nil
}

func (r runtime) StopPodSandbox(ctx context.Context, id string) error {
	r.Lock()
	duration := timeOf(r.Sandboxes[id], teardownTime)
	r.Unlock()
	time.Sleep(duration)
	return r.FakeRuntimeService.StopPodSandbox(ctx, id)
}

func (r runtime) UpdateContainerResources(ctx context.Context, id string, resources *cri.ContainerResources) error {
	time.Sleep(r.containerTime(id, resizeTime))
	return r.FakeRuntimeService.UpdateContainerResources(ctx, id, resources)
}

func (r runtime) Exec(_ context.Context, request *cri.ExecRequest) (*cri.ExecResponse, error) {
	return r.streams.GetExec(request)
}

func (r runtime) exit(id string, code int32) {
	r.Lock()
	defer r.Unlock()
	r.Called = nil // the fake's log of calls, which would grow without end
	container := r.Containers[id]
	if container == nil || container.State == cri.ContainerState_CONTAINER_EXITED {
		return
	}
	container.State = cri.ContainerState_CONTAINER_EXITED
	container.FinishedAt = time.Now().UnixNano()
	container.ExitCode = code
	if code != 0 {
		container.Reason = "Error"
	}
}

// containerTime returns the time in the annotation, or 0 if the container does not run.
func (r runtime) containerTime(id, annotation string) time.Duration {
	r.Lock()
	defer r.Unlock()
	container := r.Containers[id]
	if container == nil || container.State != cri.ContainerState_CONTAINER_RUNNING {
		return 0
	}
	return timeOf(r.Sandboxes[container.SandboxID], annotation)
}

func timeOf(sandbox *critest.FakePodSandbox, annotation string) time.Duration {
	if sandbox == nil || sandbox.State != cri.PodSandboxState_SANDBOX_READY || sandbox.Annotations[annotation] == "" {
		return 0
	}
	return must(time.ParseDuration(sandbox.Annotations[annotation]))
}

// images has every image, so that none is pulled.
type images struct{ *critest.FakeImageService }

func newImages() images { return images{critest.NewFakeImageService()} }

func (images) ImageStatus(_ context.Context, image *cri.ImageSpec, _ bool) (*cri.ImageStatusResponse, error) {
	return &cri.ImageStatusResponse{Image: &cri.Image{Id: image.Image, Size: 1, Spec: image, Uid: &cri.Int64Value{Value: 1000}}}, nil
}
