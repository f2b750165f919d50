package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// process is a scheduler that runs.
type process struct {
	*exec.Cmd
	configuration string
	startMillis   float64 // its processor time until its first binding
}

func (c *cluster) isUpstream() bool { return filepath.Base(c.command) == "kube-scheduler" }

func (c *cluster) configuration(m mode) string {
	limit, plugins := "", "{}"
	if c.isUpstream() && !m.shippedLimits {
		limit = ", qps: -1"
	}
	if !c.isUpstream() && m.gangs {
		plugins = "{multiPoint: {enabled: [{name: GpuCluster}]}}"
	}
	return fmt.Sprintf(`apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: %q%s}
leaderElection: {leaderElect: false}
profiles: [{schedulerName: default-scheduler, plugins: %s}]
`, filepath.Join(c.dir, "scheduler.kubeconfig"), limit, plugins)
}

// useScheduler starts the mode's scheduler, and waits until it has bound a pod. One with the same configuration keeps running, and warm.
func (c *cluster) useScheduler(m mode) {
	configuration := c.configuration(m)
	if c.scheduler != nil && c.scheduler.configuration == configuration {
		return
	}
	c.stopScheduler()
	namespace := c.createNamespace()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	bindings := c.watchBindings(watching, namespace, 1)
	c.createPod(mode{}, namespace, 0)
	c.scheduler = &process{Cmd: c.start(m, configuration), configuration: configuration}
	c.awaitBindings(bindings, 1)
	c.scheduler.startMillis = c.cpuOf("scheduler")
}

// start leaves the process ID in scheduler.pid, so that control-plane.sh stops the scheduler if this program fails.
func (c *cluster) start(m mode, configuration string) *exec.Cmd {
	file := filepath.Join(c.dir, "scheduler.yaml")
	must(os.WriteFile(file, []byte(configuration), 0o600))
	command := exec.Command(c.command, "run", "--config", file, "--port", "0")
	if c.isUpstream() {
		command = exec.Command(c.command, "--config", file, "--secure-port", "0")
	}
	if m.gangs {
		command.Args = append(command.Args, "--feature-gates", "GenericWorkload=true")
	}
	log, err := os.OpenFile(filepath.Join(c.dir, "scheduler.log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	must(err)
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	must(command.Start())
	must(os.WriteFile(filepath.Join(c.dir, "scheduler.pid"), []byte(strconv.Itoa(command.Process.Pid)), 0o600))
	return command
}

func (c *cluster) stopScheduler() {
	if c.scheduler != nil {
		c.signal(syscall.SIGTERM)
		_ = c.scheduler.Wait() // the exit status after a signal differs among schedulers
		must(os.Remove(filepath.Join(c.dir, "scheduler.pid")))
		c.scheduler = nil
	}
}

func (c *cluster) signal(signal syscall.Signal) { must(c.scheduler.Process.Signal(signal)) }
