"""The stories of the group "drivers". Their periods are in drivers.yaml."""
from driver_story import DRIVER
from story import manifest


def preemption(s, kills_scheduler=False):
    """The default profile preempts for a device (KEP-5690), while a pod of low priority waits for one too."""
    s.scheduler = s.name
    s.cluster(nodes=1, gpus=2)
    s.create(*(s.gpu_pod(f'low{i}', app='low', grace=30) for i in range(2)))
    s.wait_for(running=['low on a'] * 2)
    s.faults('a', prepare='20s', unprepare='20s')
    s.create(s.gpu_pod('waiter'))
    s.create(s.gpu_pod('urgent', priority='high'))
    if kills_scheduler:
        s.wait_for_driver('a', 'unpreparing')
        s.kill_scheduler()
    s.expect(victims=['low on a'], running=['low on a', 'urgent on a'])


def preemption_with_restart(s):
    preemption(s, kills_scheduler=True)


def fill_with_borrowers(s, gpus, flags=(), **fields):
    """Fills one node with borrowers, and returns a Job that is within its quota."""
    s.cluster(nodes=1, gpus=gpus, flags=flags)
    borrowers, owners = s.queue('borrowers', gpus=0), s.queue('owners', gpus=1)
    s.create(*(s.job(f'borrower{i}', borrowers, app='borrower', **fields) for i in range(gpus)))
    s.wait_for(running=['borrower on a'] * gpus)
    return s.job('owner', owners)


def expect_one_reclaim(s):
    s.expect(victims=['borrower on a'], running=['borrower on a', 'owner on a'])


def slow_unprepare(s):
    owner = fill_with_borrowers(s, 2, grace=60, stop='25s')
    s.faults('a', unprepare='40s')
    s.create(owner)
    expect_one_reclaim(s)


def driver_away(s, seconds=70):
    """The driver stops during a reclaim. The kubelet removes its slices after 30 s, and cannot end the victim without it."""
    s.create(fill_with_borrowers(s, 2, grace=60, stop='25s'))
    s.wait_for(victims=['borrower on a'])
    s.faults('a', away=True)
    s.wait_for_driver('a', 'stopped')
    s.pause(seconds)
    s.faults('a')
    expect_one_reclaim(s)


def driver_away_until_victim_hangs(s):
    driver_away(s, seconds=105)


def unprepare_fails_on_only_node(s):
    """Two victims hang, and the third borrower is spared. After the repair, one victim's replacement fits beside the owner."""
    owner = fill_with_borrowers(s, 3)
    s.faults('a', unprepareFails=True)
    s.create(owner)
    s.wait_for(victims=['borrower on a'] * 2)
    s.wait_for_event('EvictedInVain')
    s.pause(70)  # twice the time after which a victim hangs
    s.faults('a')
    s.expect(victims=['borrower on a'] * 2, running=['borrower on a', 'borrower on a', 'owner on a'])


def unprepare_fails_on_one_node(s):
    """The cheapest two victims are on the broken node."""
    s.cluster(nodes=2, gpus=2)
    borrowers, owners = s.queue('borrowers', gpus=0), s.queue('owners', gpus=1)
    s.create(*(s.job(f'old{i}', borrowers, app='old', on='b') for i in range(2)))
    s.wait_for(running=['old on b'] * 2)
    s.pause(60)
    s.create(*(s.job(f'young{i}', borrowers, app='young', on='a') for i in range(2)))
    s.wait_for(running=['young on a'] * 2)
    s.faults('a', unprepareFails=True)
    s.create(s.job('owner', owners))
    s.expect(victims=['young on a', 'old on b'], running=['young on a', 'old on b', 'owner on b'])


def device_taint(s):
    """The owner loses its device, and reclaims the other one."""
    s.cluster(nodes=1, gpus=2)
    borrowers, owners = s.queue('borrowers', gpus=0), s.queue('owners', gpus=1)
    s.create(s.job('owner', owners))
    s.wait_for(running=['owner on a'])
    s.create(s.job('borrower', borrowers))
    s.wait_for(running=['borrower on a'])
    s.create(manifest('resource.k8s.io/v1', 'DeviceTaintRule', s.name, spec={
        'deviceSelector': {'driver': DRIVER, 'pool': s.node('a'), 'device': 'gpu-0'}, 'taint': {'key': 'broken', 'effect': 'NoExecute'}}))
    s.expect(victims=['owner on a', 'borrower on a'], running=['owner on a'])


def unhealthy_device(s):
    """Only a taint keeps a device from being allocated. Its health shows in the status of the pod that has it."""
    s.cluster(nodes=1, gpus=1)
    s.faults('a', unhealthy=True)
    s.create(s.job('job', s.queue('team', gpus=1)))
    s.wait_for(unhealthy=['job on a'])
    s.expect(victims=[], running=['job on a'])


def binding_conditions(s):
    owner = fill_with_borrowers(s, 2, flags=['-binding-conditions'])
    s.faults('a', attachFailures=1, attach='50s')
    s.create(owner)
    s.wait_for_driver('a', 'failed to attach')
    expect_one_reclaim(s)


def prepare_fails_for_one_member(s):
    """The gang gives way to a job of its own queue and priority, which needs the healthy node."""
    s.cluster(nodes=2, gpus=1)
    queue = s.queue('team', gpus=3)
    s.faults('a', prepareFails=True)
    s.create(s.job('gang', queue, size=2))
    s.wait_for_driver('a', 'failed to prepare')
    s.create(s.job('waiter', queue, on='b'))
    s.expect(victims=['gang on a', 'gang on b'], running=['waiter on b'])


def slow_prepare(s):
    """The gang lacks its sandboxes for more than one period and less than four, and keeps its GPUs."""
    s.cluster(nodes=1, gpus=2)
    queue = s.queue('team', gpus=3)
    s.faults('a', prepare='40s')
    s.create(s.job('gang', queue, size=2))
    s.wait_for(bound=['gang on a'] * 2)
    s.create(s.job('waiter', queue))
    s.expect(victims=[], running=['gang on a'] * 2)


def refused_pod(s):
    """Packing prefers the node that refuses the pod."""
    s.cluster(nodes=2, gpus=2, claims=False)
    queue = s.queue('team', gpus=4)
    s.create(s.gpu_pod('resident', queue=queue, nodeName=s.node('a')))  # with a node selector, packing would keep the node for such pods
    s.wait_for(running=['resident on a'])
    s.faults('a', allocateFails=True)
    s.create(s.job('job', queue))
    s.expect(victims=[], refused=['job on a'], running=['resident on a', 'job on b'])
    s.wait_for_event(node='a')


def refused_on_only_node(s):
    s.cluster(nodes=1, gpus=1, claims=False)
    s.faults('a', allocateFails=True)
    s.create(s.job('job', s.queue('team', gpus=1)))
    s.wait_for(refused=['job on a'])
    s.faults('a')
    s.expect(victims=[], running=['job on a'])


def crashing_job(s, size=1):
    """The kubelet restarts the containers in place, so the pods keep their GPUs until the scheduler evicts them."""
    s.cluster(nodes=1, gpus=size, claims=False)
    queue = s.queue('team', gpus=2 * size)
    s.create(s.job('crasher', queue, size, crash='5s', restartPolicy='OnFailure'))
    s.wait_for(backing_off=['crasher on a'])
    s.create(s.job('waiter', queue, size))
    s.expect(victims=['crasher on a'] * size, running=['waiter on a'] * size)


def crashing_gang(s):
    crashing_job(s, size=2)


def forced_deletion(s):
    """Proves that the driver notices a device with two claims. A forced deletion frees a claim that is still prepared."""
    s.cluster(nodes=1, gpus=1)
    queue = s.queue('team', gpus=1)
    s.create(s.gpu_pod('first', queue=queue))
    s.wait_for(running=['first on a'])
    s.faults('a', unprepareFails=True)
    s.add_step(delete=f'pod/{s.name}/first')
    s.create(s.gpu_pod('second', queue=queue))
    s.expects_double_use = True
    s.expect(running=['second on a'])


STORIES = [preemption, preemption_with_restart, slow_unprepare, driver_away, driver_away_until_victim_hangs, unprepare_fails_on_only_node,
           unprepare_fails_on_one_node, device_taint, unhealthy_device, binding_conditions, prepare_fails_for_one_member, slow_prepare,
           refused_pod, refused_on_only_node, crashing_job, crashing_gang, forced_deletion]
