"""The stories. None states its outcome: upstream's kubelet gives that."""
from story import OPERATOR, container, manifest, resources


def grow(s):
    s.create(s.pod('db', 4, 'high'), s.pod('batch', 4))
    s.create(s.pod('wait', 3))
    s.dump()
    s.resize('db', 6)


def shrink(s):
    big = s.pod('big', 6)
    big['metadata']['annotations']['hollow/resize'] = '8s'
    s.create(big)
    s.create(s.pod('wait', 4))
    s.dump()
    s.resize('big', 2)


def infeasible(s):
    s.node_flags = ['-static-cpu']
    s.create(s.pod('db', 2, 'high', guaranteed=True), s.pod('batch', 4))
    s.resize('db', 6, guaranteed=True)
    s.create(s.pod('other', 2))
    s.dump(needed=True)
    s.resize('other', 1)


def infeasible_shrink(s):
    s.node_flags = ['-static-cpu']
    s.create(s.pod('big', 6, guaranteed=True))
    s.resize('big', 2, guaranteed=True)
    s.dump(needed=True)
    s.create(s.pod('wait', 4))


def failing_shrink(s):
    """The kubelet cannot lower a memory limit, because the runtime has no statistics."""
    s.create(s.pod('big', 6, guaranteed=True))
    s.resize('big', 2, guaranteed=True, memory='512Mi')
    s.dump(needed=True)
    s.create(s.pod('wait', 4))


def two_deferred(s):
    s.create(s.pod('a', 2, 'high'), s.pod('b', 2, 'high'), *(s.pod(f'low{i}', 2, app='low', grace=8) for i in range(2)))
    s.dump()
    s.resize('a', 4)
    s.resize('b', 4, hurried=True)


def deferred_in_dump(s):
    s.create(s.pod('a', 2), s.pod('b', 6, 'top'))
    s.resize('a', 4)
    s.dump()
    s.resize('b', 4)


def pod_level(s):
    s.create(s.pod('db', 1, 'high', runtimeClassName='vm', resources=resources('3500m')),
             *(s.pod(f'low{i}', 2, app='low') for i in range(2)))
    s.dump()
    s.resize_spec('db', resources=resources('5500m'))
    s.create(s.pod('wait', 4))
    s.resize_spec('db', resources=resources('1500m'))


def sidecar(s):
    inits = [container('init', 4), container('side', 1, restartPolicy='Always')]
    s.create(s.pod('db', 1, 'high', initContainers=inits), *(s.pod(f'low{i}', 2, app='low') for i in range(2)))
    s.dump()
    s.resize('db', 5, name='side')
    s.create(s.pod('wait', 4))
    s.resize_spec('db', initContainers=[container('init', 1), container('side', 1, restartPolicy='Always')])


def never_preempts(s):
    s.create(s.pod('polite', 3, 'high-polite'), s.pod('db', 3, 'high'), s.pod('batch', 2))
    s.dump()
    s.resize('polite', 5)
    s.resize('db', 5)


def relabelled_node(s):
    s.label_node(tier='a')
    s.create(s.pod('db', 2, 'high', nodeSelector={'tier': 'a'}), s.pod('batch', 4))
    s.label_node(tier='b')
    s.dump()
    s.resize('db', 3)
    s.resize('db', 6)


def shift(s, before=(3, 1), after=(1, 4)):
    """Requests move between two containers of a pod on a full node."""
    def containers(sizes):
        return [container(name, cpu) for name, cpu in zip('ab', sizes)]

    s.create(s.pod('db', containers(before), 'high'), *(s.pod(f'low{i}', 1, app='low') for i in range(8 - sum(before))))
    s.dump()
    s.resize_spec('db', containers=containers(after))


def shift_large(s):
    shift(s, before=(4, 1), after=(1, 5))


def revert(s):
    s.create(s.pod('a', 2), s.pod('b', 4))
    s.resize('a', 6)
    s.create(s.pod('wait', 2))
    s.dump()
    s.resize('a', 2)


def deferred_victim(s):
    s.create(s.pod('a', 2, grace=8), s.pod('b', 4, 'top'))
    s.resize('a', 6)
    s.dump()
    s.create(s.pod('urgent', 4, 'high'))


def grows_into_held_room(s):
    s.create(s.pod('a', 2, 'mid'), s.pod('batch', 4, grace=15))
    s.dump()
    s.create(s.pod('urgent', 6, 'high'))
    s.resize('a', 4, hurried=True)


def reclaim(s):
    borrower, owner = s.queue('a', 4), s.queue('b', 4)
    s.create(s.workload('Deployment', s.pod('borrow', 2, queue=borrower, grace=8), 4))
    s.dump()
    s.create(s.workload('Job', s.pod('gang', 2, queue=owner), 2))


def reclaim_for_resize(s):
    borrower, owner = s.queue('a', 4), s.queue('b', 4)
    s.create(s.pod('db', 2, queue=owner), *(s.pod(f'borrow{i}', 2, app='borrow', queue=borrower) for i in range(3)))
    s.dump()
    s.resize('db', 4)


def rival_resize(s):
    """The kubelet gives reclaimed room to the older deferred resize, which is the borrower's."""
    borrower, owner = s.queue('a', 4), s.queue('b', 4)
    s.create(s.pod('db', 2, queue=owner), s.pod('rival', 2, queue=borrower))
    s.create(*(s.pod(f'borrow{i}', 2, app='borrow', queue=borrower) for i in range(2)))
    s.resize('rival', 4)
    s.dump()
    s.resize('db', 4)


def gang_exits_with_0(s, exits_with_0=True):
    """An operator's gang of four is preempted, and its pods stop one after the other. Room is left for three."""
    queue = s.queue('q', 8)
    spec = {'queue': queue, 'minMember': 4, 'priorityClassName': 'low'}
    s.objects.append(manifest('scheduling.run.ai/v2alpha2', 'PodGroup', 'train', s.name, spec=spec))
    workers = [s.pod(f'worker{i}', 2, app='worker', queue=queue, grace=2 + 4 * i, exits_with_0=exits_with_0, restartPolicy='Never')
               for i in range(4)]
    for worker in workers:
        worker['metadata']['annotations']['pod-group-name'] = 'train'
        worker['metadata']['ownerReferences'] = [OPERATOR]
    s.create(*workers)
    s.dump()
    s.create(s.pod('urgent', 2, 'high', queue=queue))


def gang_exits_with_143(s):
    gang_exits_with_0(s, exits_with_0=False)


def job_exits_with_0(s):
    """A Job's gang of two is preempted, and saves its state for 25 s. Room is left for one."""
    queue = s.queue('q', 8)
    s.create(s.workload('Job', s.pod('train', 4, queue=queue, grace=25, exits_with_0=True), 2))
    s.dump()
    s.create(s.pod('urgent', 4, 'high', queue=queue))


def plan(s, kind='Deployment', teardown='0s', **fields):
    """Two nodes are half full, and a pod needs a whole one."""
    s.add_node()
    web = s.pod('web', [container('main', 4, **fields)], grace=10)
    web['metadata']['annotations']['hollow/teardown'] = teardown
    s.create(s.workload(kind, web, 2))
    s.dump()
    s.create(s.pod('big', 8))


def plan_with_prestop_hook(s):
    plan(s, 'StatefulSet', lifecycle={'preStop': {'sleep': {'seconds': 10}}})


def plan_with_late_victim(s):
    """The victim outlives its grace period, and a small pod waits for its room meanwhile."""
    plan(s, 'StatefulSet', teardown='6s')
    s.create(s.pod('small', 1), hurried=True)


RESIZES = [grow, shrink, infeasible, infeasible_shrink, failing_shrink, two_deferred, deferred_in_dump, pod_level, sidecar,
           never_preempts, relabelled_node, shift, shift_large, revert, deferred_victim, grows_into_held_room]
EVICTIONS = [reclaim, reclaim_for_resize, rival_resize, shift, shift_large, gang_exits_with_0, gang_exits_with_143, job_exits_with_0,
             plan, plan_with_prestop_hook, plan_with_late_victim]
